// Shows the project, and handles Start and Stop. The first Start loads the pages' module, whose
// volunteer follows the attribute `data-running` (`web-ui/src/card.rs`). The card listens to no
// message, and sends none.

// Time between two updates of the progress while the card computes, ms.
const UPDATE_MS = 5000;

const project = location.pathname.split('/').at(-1);
const part = (name) => card.querySelector(name);
const isRunning = () => root.hasAttribute('data-running');
const isLoaded = () => part('#card-node').hasChildNodes();
// Whether Start has worked since this page was loaded.
let hasStarted = false;
// Browsers do not load a module again that has failed.
let hasFailed = false;
// Counts the presses of both buttons, so that Stop cancels a Start that is still being checked.
let presses = 0;

function say(message, isRefusal = false) {
  part('.message').textContent = message;
  part('.message').classList.toggle('refusal', isRefusal);
}

function showButtons() {
  // Unlike `disabled`, this leaves the keyboard's focus where it is.
  part('.start').ariaDisabled = isRunning();
  part('.stop').ariaDisabled = !isRunning();
}

function setRunning(isWanted) {
  root.toggleAttribute('data-running', isWanted);
  document.dispatchEvent(new Event('runningchange'));
}

async function showProject() {
  const answer = await fetch(`/api/v1/projects/${project}/card`);
  if (!answer.ok) throw new Error(`the server answers ${answer.status}`);
  const shown = await answer.json();

  document.title = part('.title').textContent = shown.title;
  part('.by').textContent = shown.by;
  part('.purpose').textContent = shown.purpose;
  part('img').hidden = !shown.picture;
  if (shown.picture && part('img').getAttribute('src') !== shown.picture) {
    part('img').src = shown.picture;
  }

  part('progress').max = Math.max(shown.task_count, 1);
  part('progress').value = shown.tasks_done;
  const numbers = [shown.tasks_done, shown.task_count].map((n) => n.toLocaleString(root.lang));
  const progress = [shown.task_count > 0 && texts.done(...numbers), !shown.has_work && texts.noWork];
  part('.done').textContent = progress.filter(Boolean).join(' · ');
}

function stop(why = '') {
  presses += 1;
  setRunning(false);
  say(why, true);
}

function loadVolunteer() {
  // The module's own script starts it without waiting, so its failures arrive here.
  const onFailure = () => {
    hasFailed = !isLoaded();
    if (hasFailed) stop(texts.notLoaded);
  };
  addEventListener('error', onFailure);
  addEventListener('unhandledrejection', onFailure);
  new MutationObserver(() => {
    if (part('.message').textContent === texts.loading) say('');
  }).observe(part('#card-node'), { childList: true });

  import(root.dataset.module);
}

async function start(event) {
  if (!event.isTrusted || isRunning() || hasFailed) return;
  const press = (presses += 1);
  const mayStart = await isInSight();
  if (press !== presses) return;
  if (!mayStart) return say(texts.covered, true);

  say(isLoaded() ? '' : texts.loading);
  setRunning(true);
  if (hasStarted) return;

  hasStarted = true;
  loadVolunteer();
  watchSight(isRunning, () => stop(texts.hidden));
  // After a failed update, the last numbers stay. The volunteer reports a lost connection.
  setInterval(() => isRunning() && !document.hidden && showProject().catch(() => {}), UPDATE_MS);
}

root.dataset.card = project;
part('.title').href = `/projects/${project}`;
part('.title').textContent = project;
part('img').alt = texts.picture;
part('.start').textContent = texts.start;
part('.stop').textContent = texts.stop;
part('.server span').textContent = texts.server(location.host);
part('.server a').textContent = texts.privacy;
say(texts.consent);
showButtons();
showProject().catch(() => say(texts.notLoaded, true));

document.addEventListener('runningchange', showButtons);
part('.start').addEventListener('click', start);
part('.stop').addEventListener('click', () => (isRunning() ? stop() : (presses += 1)));
// A page that comes back from the browser's cache must not go on computing.
addEventListener('pagehide', () => isRunning() && stop());

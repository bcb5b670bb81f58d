// Whether the visitor can see the card, as far as a frame can tell. docs/threat-model.md lists what
// it cannot.

// Least width and height, CSS pixels. A card between the margins of a small phone is wider.
const LEAST_SIDE = 250;
// Shares of the card in the window. A zoomed window may be lower than the card.
const HALF = 0.5;
const WHOLE = 0.98;
// A drawn frame gets this many animation frames in this time, even on a busy machine.
const FRAMES = 3;
const FRAMES_MS = 1500;
// A card is hidden if so many checks in a row say so. While the visitor scrolls, a sticky header
// may cover it for a moment.
const CHECKS = 3;
const CHECK_MS = 1000;

const card = document.querySelector('main');

// With `trackVisibility`, Chromium also reports whether the card is covered, faded or distorted
// (Intersection Observer v2, which requires this delay). Other browsers have no `isVisible`.
let seen = { intersectionRatio: 0 };
const observer = new IntersectionObserver((entries) => (seen = entries.at(-1)), {
  threshold: [HALF, WHOLE],
  trackVisibility: true,
  delay: 100,
});
observer.observe(card);

// Chromium gives the card no size if its frame has `display: none`.
function hasRoom() {
  const { width, height } = card.getBoundingClientRect();
  return Math.min(width, height) >= LEAST_SIDE;
}

// Firefox tells the observer nothing when a frame is hidden. It only slows the frame's animations
// to one step a second (`Document::ShouldThrottleFrameRequests` in its source).
function isDrawn() {
  return new Promise((resolve) => {
    const wait = (left) => (left > 0 ? requestAnimationFrame(() => wait(left - 1)) : resolve(true));
    wait(FRAMES);
    setTimeout(resolve, FRAMES_MS, false);
  });
}

async function isUncovered() {
  return seen.isVisible !== false && (await isDrawn()) && seen.isVisible !== false;
}

async function isInSight() {
  return (await isUncovered()) && hasRoom() && seen.intersectionRatio >= HALF;
}

// Nothing can be said of a card that is scrolled away, or in a tab in the background.
async function seemsHidden() {
  return !(await isUncovered()) && seen.intersectionRatio >= WHOLE && !document.hidden;
}

// Calls `onHidden` if the host hides or shrinks the card while `isWatched()`. Never returns.
async function watchSight(isWatched, onHidden) {
  let failed = 0;
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, CHECK_MS));
    failed = isWatched() && (await seemsHidden()) ? failed + 1 : 0;
    if (isWatched() && (failed >= CHECKS || !hasRoom())) onHidden();
  }
}

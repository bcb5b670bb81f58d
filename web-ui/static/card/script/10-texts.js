// The card of a project on another site. The files of this folder are joined in the order of their
// names. They are all that runs before Start, and they store nothing.

// The pages' own texts are too large to load before Start.
const TEXTS = {
  en: {
    start: 'Start computing',
    stop: 'Stop',
    done: (done, count) => `Parts done: ${done} of ${count}`,
    noWork: 'No work right now',
    picture: 'The latest picture that this project has computed',
    consent: 'Start lends your processor and connection to this project until you stop or leave.',
    loading: 'Loading…',
    covered: 'Start works only while this card is in view and uncovered. You can also help on the project’s page: click its title.',
    hidden: 'Stopped, because this page hid, covered or shrank the card.',
    notLoaded: 'Something could not be loaded. Reload this page to try again.',
    server: (host) => `Runs on Manyhands at ${host}.`,
    privacy: 'Privacy',
  },
  'zh-CN': {
    start: '开始计算',
    stop: '停止',
    done: (done, count) => `共 ${count} 个部分，已完成 ${done} 个`,
    noWork: '目前没有任务',
    picture: '此项目最近计算出的图片',
    consent: '开始后，此项目会使用您的处理器和网络，直到您停止或离开。',
    loading: '正在加载…',
    covered: '只有这张卡片在屏幕上且未被遮挡时才能开始。您也可以点击标题，到项目页面上帮忙。',
    hidden: '已停止：此页面隐藏、遮挡或缩小了这张卡片。',
    notLoaded: '有内容未能加载。请刷新此页面重试。',
    server: (host) => `由 ${host} 上的众手提供。`,
    privacy: '隐私',
  },
};

const root = document.documentElement;

// The value of `?lang=` or `?theme=`. The site's author sees a wrong one on the console.
function option(name, choices) {
  const value = new URLSearchParams(location.search).get(name);
  if (choices.includes(value)) return value;
  if (value !== null) console.error(`Manyhands card: ${name} must be ${choices.join(' or ')}`);
  return undefined;
}

function languageOfBrowser() {
  const first = navigator.languages.find((tag) => /^(en|zh)\b/i.test(tag)) ?? 'en';
  return /^zh/i.test(first) ? 'zh-CN' : 'en';
}

root.lang = option('lang', Object.keys(TEXTS)) ?? languageOfBrowser();
root.dataset.theme = option('theme', ['light', 'dark']) ?? 'system';
const texts = TEXTS[root.lang];

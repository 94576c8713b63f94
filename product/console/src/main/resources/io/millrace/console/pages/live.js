import { h, show, note } from './dom.js';
import { reason } from './format.js';
import { time } from './time.js';

const ANSWER_MS_MAX = 10_000;

/**
 * Creates an element whose content is loaded again and again: at intervals, after a change, and after input into the page.
 * It rests while the tab is hidden or text is selected. After a failure, and while the broker does not answer, the last content is
 * folded away, because it may no longer be true.
 * @param {Page} page @param {() => Promise<Content>} load
 */
export function live(page, load, intervalMs = 5000) {
  const failure = h('p', { class: 'problem error', role: 'alert', hidden: true });
  const loading = note('Loading…');
  const content = h('div', {}, loading);
  const element = h('div', {}, failure, content);
  let timer = 0, busy = false, outdated = false, loadedMs = 0;

  /** @param {string} problem */
  function fail(problem) {
    loading.remove();
    if (failure.textContent !== problem) show(failure, problem);
    failure.hidden = false;
    if (loadedMs && content.parentElement === element) element.append(h('details', { class: 'outdated' }, h('summary', {}, `Show the state of ${time(loadedMs)}`), content));
  }

  function tick() {
    const resting = document.hidden || getSelection()?.isCollapsed === false || content.matches(':active');
    if (resting) timer = setTimeout(tick, 500);
    else refresh();
  }

  async function refresh() {
    clearTimeout(timer);
    outdated = busy;
    if (busy || page.signal.aborted) return;
    busy = true;
    const late = setTimeout(() => fail(`The broker has not answered for ${ANSWER_MS_MAX / 1000} seconds. If that lasts, open the console of another broker.`), ANSWER_MS_MAX);
    try {
      show(content, await load());
      loadedMs = Date.now();
      failure.hidden = true;
      if (content.parentElement !== element) element.replaceChildren(failure, content);
    } catch (error) {
      fail(reason(error));
    }
    clearTimeout(late);
    busy = false;
    timer = outdated ? setTimeout(refresh) : setTimeout(tick, intervalMs);
  }

  addEventListener('changed', refresh, { signal: page.signal });
  page.place.addEventListener('input', refresh);
  refresh();
  return element;
}

import { h, show, note } from './dom.js';
import { reason } from './format.js';

/**
 * Creates an element whose content is loaded again and again: at intervals, after a change, and after input into the page.
 * It rests while the tab is hidden or text is selected. After a failure, the last content stays below the error.
 * @param {Page} page @param {() => Promise<Content>} load
 */
export function live(page, load, intervalMs = 5000) {
  const failure = h('p', { class: 'problem error', role: 'alert', hidden: true });
  const loading = note('Loading…');
  const content = h('div', {}, loading);
  let timer = 0, busy = false, outdated = false;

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
    try {
      show(content, await load());
      failure.hidden = true;
    } catch (error) {
      loading.remove();
      if (failure.textContent !== reason(error)) show(failure, reason(error));
      failure.hidden = false;
    }
    busy = false;
    timer = outdated ? setTimeout(refresh) : setTimeout(tick, intervalMs);
  }

  addEventListener('changed', refresh, { signal: page.signal });
  page.place.addEventListener('input', refresh);
  refresh();
  return h('div', {}, failure, content);
}

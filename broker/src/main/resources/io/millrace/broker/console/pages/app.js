import { h, show } from './dom.js';
import { overview, brokers } from './overview.js';
import { topics, topic } from './topics.js';
import { messages } from './messages.js';
import { groups, group } from './groups.js';

const pages = { '': overview, topics, topic, messages, groups, group, brokers };
const menu = { '': 'overview', topic: 'topics', group: 'groups' };
let current = { stop() {} };

// A page gets its place, a parameter, and `every`, which repeats a task until the user leaves the page.
async function open() {
  current.stop();
  const [name, parameter] = location.hash.replace(/^#\/?/, '').split('/');
  let left = false;
  const timers = [];
  current = { stop() { left = true; timers.forEach(clearTimeout); } };
  const place = h('div', {}, h('p', { class: 'muted loading' }, 'Loading…'));
  show(document.getElementById('page'), place);
  document.body.dataset.address = location.hash;
  document.querySelectorAll('nav a[data-page]').forEach(link => {
    if (link.dataset.page === (menu[name] ?? name)) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  });
  const every = async (ms, task) => {
    if (left) return;
    try {
      if (!document.hidden) await task();
      place.querySelector('.failure')?.remove();
    } catch (error) { if (!left) fail(place, error); }
    if (!left) timers.push(setTimeout(() => every(ms, task), ms));
  };
  try {
    await (pages[name] ?? overview)(place, parameter ? decodeURIComponent(parameter) : '', every);
    document.title = `${place.querySelector('h1')?.textContent ?? 'Console'} · Millrace`;
  } catch (error) { fail(place, error); }
}

function fail(place, error) {
  place.querySelectorAll('.failure, .loading').forEach(old => old.remove());
  const text = error instanceof TypeError ? 'The broker does not answer. Is it running?' : error.message;
  place.prepend(h('div', { class: 'problem error failure', role: 'alert' }, text));
}

addEventListener('hashchange', open);
open();

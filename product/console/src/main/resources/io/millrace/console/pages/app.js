// Shows the page that the address names (#/PAGE/NAME?QUERY), or the login.
import { access } from './access.js';
import { clients, changes } from './activity.js';
import { post, TOKEN } from './api.js';
import { broker, cluster } from './cluster.js';
import { connectors } from './connectors.js';
import { h, show, button, card, heading } from './dom.js';
import { reason } from './format.js';
import { field, form, input, select } from './forms.js';
import { groups, group } from './groups.js';
import { messages } from './messages.js';
import { overview } from './overview.js';
import { schema, schemas, subject } from './schemas.js';
import { loadSession, mayOnCluster, mayOnSomeTopic, session } from './session.js';
import { setZone, zone, ZONES } from './time.js';
import { topic } from './topic.js';
import { topics } from './topics.js';

const pages = new Map(Object.entries({
  overview, topics, topic, messages, schemas, subject, schema, groups, group, cluster, broker, clients, changes, access,
  connectors,
}));
/** The conditions of the pages that not every user can open. @type {Record<string, () => boolean>} */
const OFFERED = {
  messages: () => mayOnSomeTopic('READ') || mayOnSomeTopic('WRITE'),
  cluster: () => mayOnCluster('DESCRIBE'),
  connectors: () => mayOnCluster('DESCRIBE'),
  clients: () => mayOnCluster('DESCRIBE'),
  changes: () => mayOnCluster('DESCRIBE', 'DESCRIBE_CONFIGS'),
  access: () => mayOnCluster('DESCRIBE') || mayOnCluster('DESCRIBE_CONFIGS'),
};
const main = document.getElementsByTagName('main')[0];
const account = h('div', { class: 'account' });
let current = new AbortController();

/** @param {(page: Page) => Content} build */
function render(build, name = '', query = '') {
  current.abort();
  current = new AbortController();
  document.querySelectorAll('dialog').forEach(dialog => dialog.close());
  const place = h('div');
  show(place, build({ place, name, query: new URLSearchParams(query), signal: current.signal }));
  main.replaceChildren(place);
  main.focus();
  scrollTo(0, 0);
  document.body.dataset.address = location.hash;
  document.body.classList.toggle('login', build === login);
  document.title = `${place.querySelector('h1')?.textContent} · Millrace`;
}

function open() {
  const [path, query] = location.hash.split('?');
  const [, wanted, name = ''] = path.split('/');
  const page = pages.has(wanted) ? wanted : 'overview';
  for (const link of document.querySelectorAll('nav a[data-page]')) {
    link.ariaCurrent = link.getAttribute('data-page')?.split(' ').includes(page) ? 'page' : null;
  }
  // Unlike decodeURIComponent, this accepts an address that was cut within an escape sequence.
  render(pages.get(page) ?? overview, new URLSearchParams(`name=${name}`).get('name') ?? '', query);
}

function login() {
  return card('', [heading('Log in to Millrace'), form([
    input('User', 'user', { required: true, autocomplete: 'username' }),
    input('Password', 'password', { required: true, type: 'password', autocomplete: 'current-password' }),
    h('p', { class: 'note' }, 'Use the same user and password as in a Kafka client.'),
  ], 'Log in', async values => {
    localStorage.setItem(TOKEN, (await post('login', values)).token);
    await start();
  })]);
}

function requireLogin() {
  localStorage.removeItem(TOKEN);
  if (document.body.classList.contains('login')) return;
  render(login);
  main.querySelector('input')?.focus();
}

async function updateMenu() {
  await loadSession();
  for (const [page, isOffered] of Object.entries(OFFERED)) {
    document.querySelector(`nav a[data-page~="${page}"]`)?.toggleAttribute('hidden', !isOffered());
  }
}

async function start() {
  await updateMenu();
  const { user, name } = session;
  show(account, user !== 'ANONYMOUS' && [h('span', { title: user }, name || user),
    localStorage.getItem(TOKEN) && button('Log out', () => post('logout', {}).finally(requireLogin), 'small')]);
  open();
}

const zones = select({ onchange: () => { setZone(zones.value); open(); } }, Object.fromEntries(ZONES.map(name => [name, name])));
zones.value = zone();
document.querySelector('nav')?.append(field('Time zone', zones, 'zone'), account);
// ACLs can have changed. If the request fails, those of the page fail too, and show the reason.
addEventListener('hashchange', () => { open(); updateMenu().catch(error => console.debug(reason(error))); });
addEventListener('unauthenticated', requireLogin);
start().catch(error => {
  if (!document.body.classList.contains('login')) show(main, h('p', { class: 'problem error' }, reason(error)));
});

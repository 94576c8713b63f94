// Shows the page that the address names (#/PAGE/NAME?QUERY), or the login.
import { access } from './access.js';
import { clients, changes } from './activity.js';
import { broker, cluster } from './cluster.js';
import { connectors } from './connectors.js';
import { h, show, button } from './dom.js';
import { reason } from './format.js';
import { field, select } from './forms.js';
import { groups, group } from './groups.js';
import { endSignOn, loginPage, logOut } from './login.js';
import { messages } from './messages.js';
import { overview } from './overview.js';
import { schema, schemas, subject } from './schemas.js';
import { loadSession, mayOnCluster, mayOnSomeTopic, session } from './session.js';
import { setZone, zone, ZONES } from './time.js';
import { forgetLogin, token } from './tokens.js';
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
  document.body.classList.remove('login');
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

/** @param {string} notice */
function showLogin(notice) {
  render(() => loginPage(notice, start));
  document.body.classList.add('login');
}

/** The address stays, so the person returns to the same page. */
function requireLogin() {
  const notice = token() ? 'Your session has ended. Log in again to continue.' : '';
  forgetLogin();
  if (!document.body.classList.contains('login')) showLogin(notice);
}

const leave = () => logOut().then(() => showLogin(''), error => showLogin(`This browser is logged out, but the login is not revoked. ${reason(error)}`));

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
    token() && button('Log out', leave, 'small')]);
  open();
}

const zones = select({ onchange: () => { setZone(zones.value); open(); } }, Object.fromEntries(ZONES.map(name => [name, name])));
zones.value = zone();
document.querySelector('nav')?.append(field('Time zone', zones, 'zone'), account);
// ACLs can have changed. If the request fails, those of the page fail too, and show the reason.
addEventListener('hashchange', () => { open(); updateMenu().catch(error => console.debug(reason(error))); });
addEventListener('unauthenticated', requireLogin);
endSignOn().then(start, error => showLogin(reason(error))).catch(error => {
  if (document.body.classList.contains('login')) return;
  // Without the identity provider, a login with a password still works.
  show(main, h('p', { class: 'problem error' }, reason(error)), token() && button('Log out', leave));
});

// Shows the page that the address names (#/PAGE/NAME?QUERY), or the login.
import { access } from './access.js';
import { clients, changes } from './activity.js';
import { broker, cluster } from './cluster.js';
import { connectors } from './connectors.js';
import { h, show, button } from './dom.js';
import { find } from './find.js';
import { flow } from './flow.js';
import { reason } from './format.js';
import { groups, group } from './groups.js';
import { tables } from './iceberg.js';
import { icon } from './icons.js';
import { endSignOn, loginPage, logOut } from './login.js';
import { messages } from './messages.js';
import { overview } from './overview.js';
import { schema, schemas, subject } from './schemas.js';
import { loadSession, mayOnCluster, mayOnSomeTopic, session } from './session.js';
import { forgetLogin, onLoginElsewhere, token } from './tokens.js';
import { buildTopBar, showSection, showSession } from './top-bar.js';
import { topic } from './topic.js';
import { topics } from './topics.js';

const pages = new Map(Object.entries({
  overview, topics, topic, messages, schemas, subject, schema, groups, group, cluster, broker, clients, changes, access,
  connectors, flow, find, tables,
}));
/** The conditions of the pages that not every user can open. @type {Record<string, () => boolean>} */
const OFFERED = {
  messages: () => mayOnSomeTopic('READ') || mayOnSomeTopic('WRITE'),
  find: () => mayOnSomeTopic('READ'),
  tables: () => mayOnSomeTopic('READ') || mayOnCluster('DESCRIBE_CONFIGS'),
  cluster: () => mayOnCluster('DESCRIBE'),
  connectors: () => mayOnCluster('DESCRIBE'),
  clients: () => mayOnCluster('DESCRIBE'),
  changes: () => mayOnCluster('DESCRIBE', 'DESCRIBE_CONFIGS'),
  access: () => mayOnCluster('DESCRIBE') || mayOnCluster('DESCRIBE_CONFIGS') || mayOnSomeTopic('DELETE'), // an owner sees its limits
};
const main = document.getElementsByTagName('main')[0];
const menu = [...document.querySelectorAll('nav a[data-page]')];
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
  // The cluster comes first, because a narrow tab shows only the start.
  document.title = [session.clusterName, place.querySelector('h1')?.textContent, 'Millrace'].filter(Boolean).join(' · ');
}

function open() {
  const [path, query] = location.hash.split('?');
  const [, wanted, name = ''] = path.split('/');
  const page = pages.has(wanted) ? wanted : 'overview';
  for (const link of menu) {
    link.ariaCurrent = link.getAttribute('data-page')?.split(' ').includes(page) ? 'page' : null;
  }
  showSection(name ? document.querySelector('nav a[aria-current]') : null);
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
  showSession(leave);
  for (const [page, isOffered] of Object.entries(OFFERED)) {
    document.querySelector(`nav a[data-page~="${page}"]`)?.toggleAttribute('hidden', !isOffered());
  }
}

async function start() {
  await updateMenu();
  open();
}

for (const link of menu) link.prepend(icon(link.getAttribute('data-page')?.split(' ')[0] ?? ''));
buildTopBar(open);
// ACLs can have changed. If the request fails, those of the page fail too, and show the reason.
addEventListener('hashchange', () => { open(); updateMenu().catch(error => console.debug(reason(error))); });
addEventListener('unauthenticated', requireLogin);
onLoginElsewhere(() => {
  if (token()) start().catch(error => showLogin(reason(error)));
  else if (session.user !== 'ANONYMOUS') showLogin('You have logged out in another tab, or the session has ended.');
});
endSignOn().then(start, error => showLogin(reason(error))).catch(error => {
  if (document.body.classList.contains('login')) return;
  // Without the identity provider, a login with a password still works.
  show(main, h('p', { class: 'problem error' }, reason(error)), token() && button('Log out', leave));
});

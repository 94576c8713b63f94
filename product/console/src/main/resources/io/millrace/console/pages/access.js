import { IDENTITY } from './activity.js';
import { get, post } from './api.js';
import { h, button, card, heading, name, note, some, tag } from './dom.js';
import { duration, number, rate, words } from './format.js';
import { ask, confirmChange, field, input, postReviewed, searchBox, select } from './forms.js';
import { live } from './live.js';
import { mayOnCluster } from './session.js';
import { amount, report } from './table.js';

const RESOURCES = ['TOPIC', 'GROUP', 'SUBJECT', 'CLUSTER', 'TRANSACTIONAL_ID', 'DELEGATION_TOKEN', 'USER'];
const OPERATIONS = ['READ', 'WRITE', 'DESCRIBE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS',
  'CLUSTER_ACTION', 'IDEMPOTENT_WRITE', 'CREATE_TOKENS', 'DESCRIBE_TOKENS', 'ALL'];
const QUOTAS = {
  producer_byte_rate: 'Produced bytes per second',
  consumer_byte_rate: 'Consumed bytes per second',
  request_percentage: 'Percent of a request thread',
  controller_mutation_rate: 'Created or deleted partitions per second',
  connection_creation_rate: 'Connections per second, for an IP address',
};

/** @param {Page} page @returns {Content} */
export function access(page) {
  const search = searchBox('User, client or resource');
  return [heading('Access', search), h('div', { class: 'short' },
    mayOnCluster('DESCRIBE') && [
      card('Users', live(page, () => users(search.value)), mayOnCluster('ALTER') && button('Create user', () => setPassword(), 'small')),
      card('ACLs', live(page, () => acls(search.value)), mayOnCluster('ALTER') && button('Add ACL', addAcl, 'small'))],
    mayOnCluster('DESCRIBE_CONFIGS')
      && card('Quotas', live(page, () => quotas(search.value)), mayOnCluster('ALTER_CONFIGS') && button('Set quota', setQuota, 'small')),
    card('Limits of teams', live(page, () => teams(search.value))),
    mayOnCluster('DESCRIBE') ? card('Throttled clients', live(page, () => throttled(search.value)), note('Since the brokers started'))
      : note('Users and ACLs need the operation DESCRIBE on the cluster. Ask an administrator for an ACL.'))];
}

/** @param {string} search */
async function users(search) {
  return report(await get('users', { search }), {
    User: user => name(user.name),
    Permissions: user => user.unrestricted ? tag('full access', 'warning') : 'by ACLs',
    Groups: user => some(user.groups, 4),
    Mechanisms: user => user.mechanisms.join(', '),
    '#Action': ({ name, basis }) => mayOnCluster('ALTER') && [button('Change password', () => setPassword(name, basis), 'small'), ' ',
      button('Delete', () => confirmChange('Delete user', 'delete-user', { name, basis }), 'small danger')],
  }, 'No user with a password was found.', { name: 'users' });
}

/** @param {string} [name] none for a new user @param {string} [basis] */
function setPassword(name, basis) {
  ask(name ? 'Change password' : 'Create user', [
    input('Name', 'name', { required: true, value: name, readonly: name != null }),
    input('Password', 'password', { required: true, type: 'password', autocomplete: 'new-password' }),
    input('Repeat the password', 'repeated', { required: true, type: 'password', autocomplete: 'new-password' }),
  ], 'Save', ({ repeated, ...values }) => {
    if (repeated !== values.password) throw new Error('The passwords differ. Enter them again.');
    return post('set-user', { ...values, basis, create: name == null });
  });
}

/** @param {Acl} acl */
function resource({ type, name, pattern, subject }) {
  if (subject === '' && pattern === 'PREFIXED') return 'all subjects';
  return `${subject == null ? words(type) : 'subject'} ${pattern === 'PREFIXED' ? 'with prefix ' : ''}${subject ?? name}`;
}

/** @param {string} search */
async function acls(search) {
  const found = await get('acls', { search });
  return report(found, {
    Principal: acl => acl.warning ? [acl.principal, h('div', { class: 'wrap' }, note(acl.warning))] : acl.principal,
    Operation: acl => [tag(words(acl.permission), acl.permission === 'DENY' ? 'error' : ''), ' ', words(acl.operation)],
    Resource: acl => h('div', { class: 'wrap' }, resource(acl)),
    Host: acl => acl.host,
    '#Action': acl => mayOnCluster('ALTER') && button('Remove', () => confirmChange('Remove ACL', 'remove-acl', acl), 'small danger'),
  }, found.enforced ? 'No ACL was found.' : 'There are no ACLs, so every client has full access.', { name: 'acls' });
}

/** @param {string} label @param {string} name @param {string[]} constants */
const choice = (label, name, constants) => field(label, select({ name }, Object.fromEntries(constants.map(each => [each, words(each)]))));

function addAcl() {
  ask('Add ACL', [
    h('div', { class: 'pairs' },
      input('User (* for all) or Group:NAME', 'user', { required: true }), input('Host', 'host', { value: '*' }),
      choice('Permission', 'permission', ['ALLOW', 'DENY']), choice('Operation', 'operation', OPERATIONS),
      choice('Resource type', 'type', RESOURCES), choice('Pattern', 'pattern', ['LITERAL', 'PREFIXED'])),
    input('Resource name', 'name', { placeholder: '* for all; hr.* for a prefix; empty for the cluster' }),
    note('The first ACL of a cluster makes you a super user, and restricts all other users to their ACLs.'),
  ], 'Add', ({ user, ...values }) => post('add-acl', { ...values, principal: /^(User|Group):/.test(user) ? user : `User:${user}` }));
}

/** @param {Quota} quota */
const owner = quota => Object.entries(quota.entity).map(([type, name]) => name == null ? `each ${type}` : `${type} ${name}`).join(', ');

/** @param {string} search */
async function quotas(search) {
  return report(await get('quotas', { search }), {
    'Applies to': owner,
    Quota: quota => quota.key,
    '#Limit per broker': quota => amount(quota.value, quota.key.endsWith('byte_rate') ? rate : number),
    '#Action': quota => mayOnCluster('ALTER_CONFIGS') && button('Remove',
      () => confirmChange('Remove quota', 'set-quota', { ...quota, value: null }), 'small danger'),
  }, 'No quota was found.', { name: 'quotas' });
}

function setQuota() {
  ask('Set quota', [
    note('Enter a user, a client id, both, or an IP address. * sets the default for each one.'),
    h('div', { class: 'pairs' }, input('User', 'user'), input('Client id', 'client-id')), input('IP address', 'ip'),
    field('Quota', select({ name: 'key' }, QUOTAS)),
    input('Limit per broker', 'value', { required: true, placeholder: 'A number; bytes also as 500K or 10M' }),
  ], 'Set', ({ key, value, ...names }, status, action) => {
    const entity = Object.entries(names).filter(([, name]) => name).map(([type, name]) => [type, name === '*' ? null : name]);
    return postReviewed('set-quota', { key, value, entity: Object.fromEntries(entity) }, status, action);
  });
}

/** @param {string} search */
async function teams(search) {
  return report(await get('teams', { search }), {
    Prefix: row => row.prefix,
    Limit: row => row.key,
    '#Value': row => row.limit,
    '#In use': row => row.isNearlyFull ? tag(row.use, 'warning') : row.use,
  }, 'No prefix that you may see has limits.', { name: 'teams' });
}

/** @param {string} search */
async function throttled(search) {
  return report(await get('throttled', { search }), {
    ...IDENTITY,
    '#Traffic now': client => amount(client.bytesInPerSecond + client.bytesOutPerSecond, rate),
    '#Delayed by': client => amount(client.throttleMs, duration),
  }, 'No client was throttled.', { name: 'throttled' });
}

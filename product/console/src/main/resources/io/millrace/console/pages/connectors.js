import { flowAddress } from './address.js';
import { get, post } from './api.js';
import { createConnector, editConnector } from './connector-form.js';
import { h, button, card, heading, link, name, note, tag } from './dom.js';
import { duration, number } from './format.js';
import { ask, confirmChange, searchBox } from './forms.js';
import { live } from './live.js';
import { problem } from './problems.js';
import { mayOnCluster } from './session.js';
import { report } from './table.js';

/** @param {ConnectorRow} row */
const lastError = ({ connector: { history } }) => history.lastError && h('p', { class: 'note wrap' }, `Last error, ${duration(history.failedMs)} ago: ${history.lastError}`);

/** @param {ConnectorRow} row */
const skippedRecords = ({ connector: { skipped } }) => skipped.records + skipped.deadLetters > 0
  && h('p', { class: 'note wrap' }, `Skipped records: ${number(skipped.records)}. Dead letters: ${number(skipped.deadLetters)}.`);

/** @param {ConnectorRow} row */
const target = ({ workers, connector, basis }) => ({ workers, name: connector.name, basis });

/** @param {ConnectorRow} row @param {'Pause' | 'Resume' | 'Restart'} label @param {PlainChange} change @param {string} effect */
const control = (row, label, change, effect) => button(label, () => ask(`${label} connector ${row.connector.name}`, h('p', {}, effect), label,
  () => post(change, target(row))), 'small');

/** A failure hides in the verdict that a connector is paused, so this looks at its parts. @param {ConnectorRow} row */
const isResting = ({ connector }) => [connector.instance, ...connector.tasks].some(part => ['PAUSED', 'STOPPED'].includes(part.state));

/** If the connector itself has failed, no part may show that it is paused. @param {ConnectorRow} row */
const controls = row => [
  (isResting(row) || row.connector.instance.state === 'FAILED') && control(row, 'Resume', 'resume-connector', 'It continues at its offsets.'),
  !isResting(row) && control(row, 'Pause', 'pause-connector', 'It keeps its offsets. Retention can delete the records that wait meanwhile.'),
  !['paused', 'stopped'].includes(row.verdict.state)
    && control(row, 'Restart', 'restart-connector', 'The connector and all its tasks start again from their offsets.'),
  button('Delete', () => confirmChange('Delete connector', 'delete-connector', target(row)), 'small danger'),
].map(each => each && [each, ' ']);

/** Without DESCRIBE_CONFIGS, a row has no configuration, so saving it would delete the settings. */
const mayEdit = () => mayOnCluster('ALTER', 'DESCRIBE_CONFIGS');

/** @param {ConnectorRow} row */
const actions = row => [mayEdit() && row.connector.type !== 'query' && [button('Edit', () => editConnector(row), 'small'), ' '], controls(row)];

/** @param {ConnectorRow} row */
const boxId = ({ workers, connector }) => connector.consumerGroup ? `group:${connector.consumerGroup}` : `connector:${workers}/${connector.name}`;

/** @param {Page} page @returns {Content} */
export function connectors(page) {
  const search = searchBox('Search connectors');
  /** @type {string[]} */
  let groups = [];
  const create = Object.assign(button('Create connector', () => createConnector(groups), 'primary'), { disabled: true });
  return [heading('Connectors', search, mayEdit() && create), live(page, async () => {
    const found = await get('connectors', { search: search.value });
    groups = found.activeWorkers;
    create.disabled = groups.length === 0;
    const hasSeveralGroups = new Set(found.rows.map(row => row.workers)).size > 1;
    return [
      found.rows.filter(row => row.verdict.problem).slice(0, 10).map(({ connector, verdict }) =>
        problem({ level: 'error', title: `${connector.name}: ${verdict.problem}`, action: verdict.action })),
      card('', report(found, {
        Connector: row => [h('a', { href: flowAddress(boxId(row)), title: 'Show its flow' }, name(row.connector.name)), hasSeveralGroups && ` (${row.workers})`,
          !row.verdict.problem && lastError(row), skippedRecords(row)],
        Type: row => row.connector.type,
        State: row => h('div', { class: 'tags' }, tag(row.verdict.state, row.verdict.problem ? 'error' : row.verdict.state === 'running' ? '' : 'warning'),
          row.verdict.problem && isResting(row) && tag('paused', 'warning')),
        '#Tasks': row => `${row.runningTasks} of ${row.connector.tasks.length}`,
        '#Lag in records': row => number(row.lag < 0 ? null : row.lag),
        Group: ({ connector }) => connector.consumerGroup ? link('group', connector.consumerGroup) : '–',
        ...mayOnCluster('ALTER') && { '#Action': actions },
      }, search.value ? 'No connector has this in its name.' : 'There are no connectors. Create one with: millrace connector create FILE',
      { name: 'sort' })),
      found.activeWorkers.length === 0 && note('No worker is running. Start one with: millrace connect'),
    ];
  })];
}

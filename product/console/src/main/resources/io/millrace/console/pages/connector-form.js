// The form that creates or edits a connector. The workers describe its settings, and validate them.
import { get, post } from './api.js';
import { h, show, button, note } from './dom.js';
import { reason } from './format.js';
import { dialog, field, form, select } from './forms.js';
import { problem } from './problems.js';

const CLASS = 'connector.class';
const FOUND_MAX = 20;

/** The tags that Kafka's descriptions of settings use. */
const MARKUP = /<\/?(a|b|br|code|em|i|li|p|ul)\b[^>]*>/g;

/** The state of one form. Only a user's input changes `config`, so an untouched value goes back exactly as it came, also a hidden one.
 * @typedef {{ config: Map<string, string>, settings: Map<string, ConnectorSetting>, isNew: boolean }} Draft */

/** @param {string} key @returns {ConnectorSetting} */
const undeclared = key => ({ key, isRequired: false, isImportant: false, isSecret: false, defaultValue: '', documentation: '', choices: [], errors: [] });

/** @param {Draft} draft @param {ConnectorSetting} setting @param {string} id */
function control({ config, isNew }, { key, isSecret, defaultValue, errors }, id) {
  const value = config.get(key);
  const attributes = {
    autocomplete: isSecret ? 'new-password' : 'off', spellcheck: 'false', class: 'mono', disabled: key === 'name' && !isNew,
    placeholder: value === '' ? '(empty)' : !isSecret && defaultValue, 'aria-invalid': errors.length > 0 && 'true', 'aria-describedby': `${id}-about`,
  };
  const element = value?.includes('\n') ? h('textarea', { ...attributes, rows: 4 }) // an input would drop the line breaks
    : h('input', { ...attributes, list: `${id}-choices`, type: isSecret && !value?.startsWith('${') ? 'password' : 'text' });
  element.value = value ?? '';
  element.addEventListener('input', () => {
    if (element.value) config.set(key, element.value);
    else config.delete(key);
    element.placeholder = isSecret ? '' : defaultValue;
  });
  return element;
}

/** @param {Draft} draft @param {string} key @param {number} index */
function settingRow(draft, key, index) {
  const setting = draft.settings.get(key) ?? undeclared(key);
  const id = `setting-${index}`;
  /** @type {HTMLElement} */
  const row = h('div', { class: 'setting' },
    field(key, control(draft, setting, id)),
    h('datalist', { id: `${id}-choices` }, setting.choices.map(value => h('option', { value }))),
    h('div', { id: `${id}-about` },
      setting.errors.map(error => h('p', { class: 'problem error' }, error)),
      h('p', { class: 'note' }, setting.isRequired && 'Required. ', setting.documentation.replace(MARKUP, ''))),
    draft.config.get(key) === '' && button('Remove', () => { draft.config.delete(key); row.remove(); }, 'small'));
  return row;
}

/** Without a search, these are the keys that are set, required, important or wrong. @param {Draft} draft @param {string} search */
function shownKeys({ config, settings }, search) {
  const keys = [...new Set(['name', ...settings.keys(), ...config.keys()])].filter(key => key !== CLASS);
  if (search) return keys.filter(key => key.toLowerCase().includes(search.toLowerCase())).slice(0, FOUND_MAX);
  return keys.filter(key => {
    const setting = settings.get(key) ?? undeclared(key);
    return key === 'name' || config.has(key) || setting.isRequired || setting.isImportant || setting.errors.length > 0;
  });
}

/** The list of settings with its search. @param {Draft} draft */
function settingList(draft) {
  const rows = h('div', { class: 'settings' });
  const search = h('input', { type: 'search', autocomplete: 'off', placeholder: 'transforms, errors.tolerance, …' });
  const draw = () => {
    const key = search.value.trim();
    const add = () => { draft.config.set(key, ''); draw(); };
    show(rows, shownKeys(draft, key).map((each, index) => settingRow(draft, each, index)),
      key !== '' && key !== 'name' && !draft.config.has(key) && h('div', {}, button(`Add ${key}`, add, 'small')));
  };
  search.addEventListener('input', draw);
  search.addEventListener('keydown', event => { if (event.key === 'Enter') event.preventDefault(); });
  const showAll = () => {
    search.value = '';
    draw();
    rows.querySelector('[aria-invalid]')?.parentElement?.scrollIntoView({ block: 'center' });
  };
  return { content: [field('Find or add a setting', search), rows], draw, showAll };
}

/** Asks the workers about the settings of a draft, and shows their answers. @param {Draft} draft @param {HTMLSelectElement} workers @param {string} [basis] */
function checks(draft, workers, basis) {
  const list = settingList(draft);
  const outcome = h('div', { role: 'status' });
  const request = () => ({ workers: workers.value, config: Object.fromEntries(draft.config), name: draft.config.get('name'), basis });
  let describedClass = '';

  /** @param {ConnectorSetting[]} settings */
  const take = settings => {
    draft.settings = new Map(settings.map(each => [each.key, each]));
    describedClass = draft.config.get(CLASS) ?? '';
  };

  /** Loads the settings of the class without their errors, because the user has had no chance to fill them in. */
  async function describe() {
    const asked = draft.config.get(CLASS);
    if (!asked) return;
    const { settings } = await post('validate-connector', request());
    if (asked !== draft.config.get(CLASS) || asked === describedClass) return;
    take(settings.map(each => ({ ...each, errors: [] })));
    list.draw();
  }

  /** Returns whether the configuration is valid. */
  async function validate() {
    const asked = draft.config.get(CLASS);
    show(outcome, note('The workers are checking the settings…'));
    const { settings } = await post('validate-connector', request());
    show(outcome);
    if (asked !== draft.config.get(CLASS)) return false;
    take(settings);
    const wrong = settings.filter(each => each.errors.length > 0).map(each => each.key);
    show(outcome, problem(wrong.length === 0 ? { level: 'good', title: 'The configuration is valid', action: '' } : {
      level: 'error', title: `Please correct: ${wrong.join(', ')}`,
      action: ['Nothing has been saved.', ...draft.settings.get(CLASS)?.errors ?? []].join('\n'),
    }));
    list.showAll();
    return wrong.length === 0;
  }

  /** @param {Promise<unknown>} work */
  const showFailure = work => work.catch(error => show(outcome, h('p', { class: 'problem error' }, reason(error))));
  list.draw();
  return { settings: list.content, outcome, request, describe, validate, showFailure };
}

/** @param {string[]} groups of workers @param {ConnectorRow['connector']} [existing] @param {string} [basis] */
function openForm(groups, existing, basis) {
  /** @type {Draft} */
  const draft = { config: new Map(Object.entries(existing?.config ?? {})), settings: new Map(), isNew: !existing };
  const workers = select({}, Object.fromEntries(groups.map(group => [group, group])));
  const classes = select({ required: true }, {});
  const { settings, outcome, request, describe, validate, showFailure } = checks(draft, workers, basis);

  /** @param {string[]} names */
  function offer(names) {
    const chosen = draft.config.get(CLASS) ?? '';
    show(classes, [...new Set([chosen, ...names])].map(name => h('option', { value: name }, name || 'Choose a class')));
    classes.value = chosen;
  }

  async function load() {
    offer([]);
    offer((await get('connector-classes', { workers: workers.value })).names);
    await describe();
  }

  async function save() {
    if (!await validate()) return;
    await post(existing ? 'configure-connector' : 'create-connector', request());
    opened.close();
  }

  workers.addEventListener('change', () => showFailure(load()));
  classes.addEventListener('change', () => {
    draft.config.set(CLASS, classes.value);
    showFailure(describe());
  });
  const fields = [groups.length > 1 && field('Workers', workers), field(CLASS, classes), settings,
    existing && note('A hidden value that you leave unchanged keeps its secret. Saving restarts the tasks at their offsets.'), outcome];
  const opened = dialog(existing ? `Edit connector ${existing.name}` : 'Create connector', form(fields, existing ? 'Save' : 'Create',
    () => showFailure(save()), [button('Check', () => showFailure(validate())), button('Close', () => { opened.close(); })]));
  opened.classList.add('wide');
  showFailure(load());
}

/** @param {string[]} groups of workers that run */
export const createConnector = groups => openForm(groups);

/** @param {ConnectorRow} row */
export const editConnector = ({ workers, connector, basis }) => openForm([workers], connector, basis);

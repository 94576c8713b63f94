// Fields, forms and dialogs.
import { kept } from './address.js';
import { post, question } from './api.js';
import { h, show, button, note } from './dom.js';
import { reason } from './format.js';

/** @param {string} label @param {HTMLElement} control */
export const field = (label, control, kind = '') => h('label', { class: kind }, label, control);

/** @param {string} label @param {string} name @param {Attributes} attributes */
export const input = (label, name, attributes = {}) => field(label, h('input', { name, autocomplete: 'off', ...attributes }));

/** @param {string} label @param {HTMLElement} box */
export const check = (label, box) => h('label', { class: 'check' }, box, label);

/** @param {Attributes} attributes @param {Values} options labels by value */
export const select = (attributes, options) =>
  h('select', attributes, Object.entries(options).map(([value, label]) => h('option', { value }, label)));

/** The search of a page, which its address keeps. @param {string} placeholder */
export const searchBox = placeholder => kept('search', h('input', { type: 'search', placeholder, 'aria-label': placeholder }));

/** @param {HTMLFormElement} element @returns {Values} */
export const valuesOf = element => Object.fromEntries([...new FormData(element)].map(([name, value]) => [name, String(value)]));

/** @typedef {(values: Values, status: HTMLElement, action: HTMLElement) => Promise<unknown>} Submit */

/** A form that shows the failures of `submit`. @param {Content} fields @param {string} label @param {Submit} submit @param {Content} [more] */
export function form(fields, label, submit, more) {
  const status = h('div', { role: 'status' });
  const action = h('button', { class: 'primary' }, label);
  const element = h('form', {}, fields, status, h('div', { class: 'row actions' }, action, more));
  element.addEventListener('input', () => {
    show(action, label);
    delete action.dataset.asked;
  });
  // The broker can answer between the two halves of a double click, or while Enter is held. The second press would repeat the change, or confirm its question.
  action.addEventListener('click', event => { if (event.detail > 1) event.preventDefault(); });
  element.addEventListener('keydown', event => {
    if (event.repeat && event.key === 'Enter' && !(event.target instanceof HTMLTextAreaElement)) event.preventDefault();
  });
  element.addEventListener('submit', async event => {
    event.preventDefault();
    if (action.disabled || action.hidden) return;
    action.disabled = true;
    try {
      await submit(valuesOf(element), status, action);
    } catch (error) {
      show(status, h('p', { class: 'problem error' }, reason(error)));
    }
    action.disabled = false;
    if (document.activeElement === document.body) action.focus(); // it has lost the focus while it was disabled
  });
  return element;
}

/** @param {string} title @param {Content[]} content */
export function dialog(title, ...content) {
  const element = h('dialog', { 'aria-label': title }, h('h2', {}, title), content);
  element.addEventListener('close', () => element.remove());
  document.body.append(element);
  element.showModal();
  return element;
}

/**
 * Opens a form in a dialog, which closes if `submit` returns a result. It stays open to show the warnings of a result.
 * @param {string} title @param {Content} fields @param {string} label @param {Submit} submit
 */
export function ask(title, fields, label, submit) {
  const opened = dialog(title, form(fields, label, async (values, status, action) => {
    const result = await submit(values, status, action);
    const warnings = result instanceof Object && 'warnings' in result && Array.isArray(result.warnings) ? result.warnings : [];
    if (warnings.length > 0) {
      show(status, h('p', {}, h('strong', {}, 'The change was made.')), warnings.map(text => h('p', { class: 'problem warning' }, text)));
      action.hidden = true;
    } else if (result) {
      opened.close();
    }
  }, button('Close', () => { opened.close(); })));
  return opened;
}

/** The text is the one that the command shows before the same change. @param {string | null} text */
const harm = text => h('p', { class: 'problem warning harm' }, text);

/**
 * Makes the change of a form. If it can do harm, the first press only shows that harm, and the second one makes it.
 * @param {ReviewedChange} change @param {object} body @param {HTMLElement} status @param {HTMLElement} action
 */
export async function postReviewed(change, body, status, action) {
  const request = JSON.stringify(body);
  const text = action.dataset.asked === request ? null : await question(change, body);
  if (text == null) return post(change, body);
  show(status, harm(text));
  show(action, 'Confirm');
  action.dataset.asked = request;
  return false;
}

/**
 * Opens a dialog that shows what a removal destroys. Its button works only once that is known.
 * @param {string} title @param {ReviewedChange} change @param {object} body
 * @param {{ label?: string, fields?: Content, done?: () => void }} [options]
 */
export function confirmChange(title, change, body, { label = title, fields, done } = {}) {
  const effect = h('div', {}, note('Loading…'));
  const opened = ask(title, [effect, fields], label, async values => {
    await post(change, { ...body, ...values });
    done?.();
    return true;
  });
  const action = opened.getElementsByClassName('primary')[0];
  opened.classList.add('danger');
  action.toggleAttribute('disabled', true);
  question(change, body).then(text => {
    show(effect, harm(text));
    action.toggleAttribute('disabled', false);
  }, error => show(effect, h('p', { class: 'problem error' }, reason(error))));
}

/**
 * Opens a form whose first press shows what would change. The second one applies it, unless a field was edited. The preview is based on the
 * page, and the change on the preview.
 * @param {string} title @param {Content} fields @param {string} done
 * @param {(values: Values, step: { apply: boolean, basis?: string }) => Promise<Based & { content: Content }>} run
 * @param {string} [basis] that of the page
 */
export function askWithPreview(title, fields, done, run, basis) {
  let previewed = basis;
  ask(title, fields, 'Preview', async (values, status, action) => {
    const request = JSON.stringify(values), apply = action.dataset.asked === request;
    delete action.dataset.asked;
    show(action, 'Preview');
    const result = await run(values, { apply, basis: apply ? previewed : basis });
    show(status, result.content, h('p', {}, h('strong', {}, apply ? done : 'Nothing has changed yet.')));
    if (apply) return;
    previewed = result.basis;
    action.dataset.asked = request;
    show(action, 'Apply');
  });
}

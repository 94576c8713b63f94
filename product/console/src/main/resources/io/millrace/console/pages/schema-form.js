// The form that checks a schema, and then registers it.
import { addressOf } from './address.js';
import { post } from './api.js';
import { h, show } from './dom.js';
import { ask, field, input, select } from './forms.js';
import { problem } from './problems.js';

/** @type {Values} */
export const FORMATS = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

/** @param {SchemaText & Registration & Based} [base] the version from which the new one starts */
export function registerSchema(base) {
  const type = select({ name: 'type' }, FORMATS);
  type.value = base?.type ?? 'AVRO';
  // Unlike children, values keep invisible characters as they are.
  const schema = Object.assign(h('textarea', { name: 'schema', required: true, rows: 14, spellcheck: 'false' }), { value: base?.text ?? '' });
  const references = Object.assign(h('textarea', { name: 'references', rows: 2, placeholder: 'shop.Money=money:1' }),
    { value: base?.references.map(each => `${each.name}=${each.subject}:${each.version}`).join('\n') ?? '' });
  ask(base ? `New version of ${base.subject}` : 'Register schema', [
    h('div', { class: 'pairs' }, input('Subject', 'subject', { required: true, value: base?.subject, placeholder: 'orders-value' }), field('Format', type)),
    field('Schema', schema),
    field('References, one per line as NAME=SUBJECT:VERSION', references),
  ], 'Check', async (entered, status, action) => {
    const values = { ...entered, subject: entered.subject, basis: entered.subject === base?.subject ? base.basis : undefined };
    if (action.textContent === 'Register') {
      await post('register-schema', values);
      location.hash = addressOf('subject', values.subject);
      return true;
    }
    const { version, problems } = await post('check-schema', values);
    if (version != null) {
      show(status, problem({ level: 'partial', title: `This is version ${version} already`, action: 'There is nothing to register.' }));
    } else if (problems.length) {
      show(status, problem({ level: 'error', title: 'The subject would refuse this schema', action: problems.join('\n') }));
    } else {
      show(status, problem({ level: 'good', title: 'The schema is valid and compatible', action: 'Nothing is registered yet.' }));
      show(action, 'Register');
    }
  }).classList.add('wide');
}

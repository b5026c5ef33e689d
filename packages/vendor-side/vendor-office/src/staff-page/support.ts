import { basename } from 'node:path';
import { isLicError } from '@lic/interfaces';
import { customerView } from './customer-view.ts';
import { question, redirect, urlOf } from './parts.ts';
import type { Handler } from './visit.ts';

/** The forms of a support case, by their paths. */
export const supportForms: Readonly<Record<string, Handler>> = {
  async '/key'(visit) {
    const { customer = '' } = visit.fields;
    return customerView(visit, await visit.call('key', { customer }));
  },

  async '/give-key'(visit) {
    const { customer = '', confirmed } = visit.fields;
    if (confirmed !== undefined) {
      await visit.call('key', { customer, confirmed: true });
      return visit.show('/key', { fields: { customer } });
    }
    const text = `${customer} has a single seat. With a key, its product must activate to get renewals, and the office no longer writes files.`;
    return question('Give a key', text, { fields: { customer }, back: urlOf('customer', { customer }) });
  },

  async '/replace-key'({ call, fields: { customer = '', confirmed } }) {
    if (confirmed === undefined) {
      const { record } = await call('customer', { customer });
      const effect =
        record.isHosted === true
          ? 'Connections that use the old key will be closed, and every machine will need the new key.'
          : 'Machines that were already activated with the old key will keep their licenses.';
      const text = `The current key of ${customer} will stop working. ${effect}`;
      return question('Replace the key', text, { fields: { customer }, back: urlOf('customer', { customer }) });
    }
    await call('replaceKey', { customer });
    return redirect(urlOf('customer', { customer, done: 'replace-key' }));
  },

  async '/replace-secret'({ call, fields: { customer = '', confirmed } }) {
    if (confirmed === undefined) {
      const text = `The current secret of the first administrator of ${customer} will stop working within ten minutes. The license key and the other administrators are unchanged. Make sure that the request comes from the customer's administrator, since every user knows the key.`;
      return question("Replace the administrator's secret", text, {
        fields: { customer },
        back: urlOf('customer', { customer }),
      });
    }
    await call('replaceAdminSecret', { customer });
    return redirect(urlOf('customer', { customer, done: 'replace-secret' }));
  },

  async '/release'({ call, fields: { customer = '', machine = '', confirmed } }) {
    const active = async () =>
      (await call('customer', { customer })).sale?.machines.find(({ id, isReleased }) => id === machine && !isReleased);
    if (confirmed === undefined) {
      const [found, back] = [await active(), urlOf('customer', { customer })];
      if (found === undefined) return redirect(back);
      const text = `Releasing ${found.name} lets ${customer} activate another machine. The release counts toward the customer's limit on license moves until the license file on ${found.name} expires.`;
      return question('Release the machine', text, { fields: { customer, machine }, back });
    }
    await call('release', { customer, machine }).catch(async (error: unknown) => {
      // A form that is sent twice finds its work done.
      if (!isLicError(error, 'ORDER_INVALID') || (await active()) !== undefined) throw error;
    });
    return redirect(urlOf('customer', { customer, done: 'release' }));
  },

  async '/email'({ call, fields: { customer = '', email = null } }) {
    await call('setEmail', { customer, email });
    return redirect(urlOf('customer', { customer, done: email === null ? 'erase' : 'email' }));
  },

  async '/file'({ call, fields: { customer = '' } }) {
    const { text, entry } = await call('lastFile', { customer });
    const disposition = `attachment; filename="${basename(entry.file)}"`;
    return new Response(text, {
      headers: { 'content-type': 'application/octet-stream', 'content-disposition': disposition },
    });
  },
};

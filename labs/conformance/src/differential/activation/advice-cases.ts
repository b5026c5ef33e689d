// What a user without a seat is told, and what does not take the trial away.
import { dayMs } from '@lic/runtime/internal/durations';
import { expectEqual, expectError, expectFields, expectThat, Refusal } from '../../runner/expectations.ts';
import { nextKey } from '../../servers/vendor-keys.ts';
import { orRefusal } from '../desk.ts';
import { activationCases, expectMessage } from './customer.ts';
import { down } from './vendor-site.ts';

const advice =
  'If you have a license key, enter it in the product. If all its activation slots are in use, release a machine on the';

export const adviceCases = activationCases({
  async 'errors advise the key, and to go online'(ann) {
    const withPage = `${advice} customer page at ${ann.site.url.slice(0, -1)}`;
    const first = await expectError(ann.checkout(), 'SERVERS_NOT_CONFIGURED');
    expectMessage(first, `This product is not activated. ${withPage}`);
    const options = { trial: await ann.desk.sign('TRIAL', { days: 30 }) };
    await ann.checkout(options);
    ann.pass(31);
    expectMessage(await expectError(ann.checkout(options), 'EXPIRED'), withPage);

    const { fileEndsAtMs } = await ann.activate();
    const lastDay = new Date(fileEndsAtMs! - dayMs).toISOString().slice(0, 10);
    ann.site.fault = down;
    ann.pass(35);
    const offline = `This machine's license file expired on ${lastDay} UTC, and could not be refreshed. Go online, and try again. `;
    expectMessage(await expectError(ann.checkout(options), 'EXPIRED'), offline);

    ann.site.fault = undefined;
    await ann.checkout();
    ann.moveTo(2);
    const changed = "This license was activated for another machine, or this machine's host id has changed.";
    const mismatch = await expectError(ann.checkout(), 'HOST_ID_MISMATCH');
    for (const text of [`${changed} ${withPage}`, (await ann.desk.hostId())!]) expectMessage(mismatch, text);
    const without = await expectError(ann.checkout({ activation: undefined, localLicenses: true }), 'HOST_ID_MISMATCH');
    expectMessage(without, `${changed} ${advice} vendor's customer page.`);
  },

  async 'a first day begins in UTC+14, and messages name their time zone'(ann) {
    const dateIn = (days: number): string => new Date(ann.nowMs() + days * dayMs).toISOString().slice(0, 10);
    const today = dateIn(0);
    const lastDay = dateIn(3);
    const key = await ann.site.sell({ customer: 'east', start: dateIn(1), for: lastDay });
    await ann.run((one) => one.activate(key));
    // Each case begins at 06:00 UTC.
    const { message } = await expectError(ann.checkout(), 'NOT_STARTED');
    const start = new RegExp(`${today}(?: 10:00 UTC|T10:00:00(?:\\.000)?Z)`);
    expectThat(start.test(message), `The message does not give the time of the start: ${message}`);
    ann.pass(5 / 24);
    await ann.checkout();
    ann.pass(40);
    const ended = await expectError(ann.checkout(), 'EXPIRED');
    expectThat(!/\d{4}-\d\d-\d\d(?! UTC|[ T]\d\d:)/.test(ended.message), `A date has no time zone: ${ended.message}`);
  },

  async "another machine's activation does not block the trial"(ann) {
    await ann.activate();
    ann.moveTo(2);
    const trial = await ann.desk.sign('TRIAL', { days: 30 });
    expectFields('the seat', await ann.checkout({ trial }), { source: 'trial' });
  },

  async "another signing key's activation does not block the trial"(ann) {
    await ann.activate();
    ann.site.fault = down;
    const trial = await ann.desk.sign('TRIAL', { days: 30 }, { privateKeyPem: nextKey.privateKeyPem });
    const other = { trial, vendorKeys: [nextKey.publicKey] };
    for (const options of [other, { ...other, activation: undefined, localLicenses: true }]) {
      expectFields('the seat', await ann.checkout(options), { source: 'trial' });
      ann.desk.machine.remove('/home/ann/.local');
    }
  },

  async 'a refund and a new key'(ann) {
    const old = await ann.activate();
    await ann.site.order({ cancel: true });
    ann.pass(25);
    await ann.checkout();
    const key = await ann.site.sell({ customer: 'again' });
    const { licenseId } = await ann.run((one) => one.activate(key));
    ann.pass(10);
    expectFields('the seat', await ann.checkout(), { licenseId });
    for (const call of ['activations', 'refresh'] as const) {
      const all = await ann.run((one) => one[call]());
      const states = Object.fromEntries(all.map((one) => [one.licenseId, [one.isRunningOut, one.problem]]));
      expectEqual(call, states, { [old.licenseId]: [false, 'SALE_ENDED'], [licenseId]: [false, undefined] });
    }
    ann.site.fault = down;
    ann.pass(35);
    expectMessage(await expectError(ann.checkout(), 'EXPIRED'), 'Go online');
    const refunded = (await ann.run((one) => one.activations())).find((one) => one.licenseId === old.licenseId);
    expectFields('the refunded activation in an outage', refunded!, { isRunningOut: false });
  },

  async 'an unsupported term does not replace a working activation'(ann) {
    await ann.activate();
    await ann.site.order({ add: { overdrawn: 1 } });
    await orRefusal(ann.run((one) => one.activate(ann.key)));
    await ann.checkout();
  },

  async 'a place with an unsupported term can be freed'(ann) {
    const key = await ann.site.sell({ customer: 'firm', products: { overdrawn: 1 } });
    const activate = async (): Promise<void> => {
      // Only JavaScript supports the term.
      const result = await orRefusal(ann.run((one) => one.activate(key)));
      if (result instanceof Refusal) expectEqual('the error', result.code, 'LICENSE_TERM_UNSUPPORTED');
    };
    await activate();
    expectThat(!ann.site.requests.some(({ path }) => path === '/v1/deactivate'), 'The client has released the place.');
    await ann.run((one) => one.deactivate('cad'));
    expectEqual('the files', ann.files(), []);
    ann.moveTo(2);
    await activate();
  },
});

// What users and vendors do with keys while the service works.
import { keyIdOf } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';
import { vendor as vendorKey } from '@lic/support/fake-server';
import { sleep } from '@lic/support/waiting';
import { expectEqual, expectError, expectFields, expectThat } from '../../runner/expectations.ts';
import { nextKey, strangersKey } from '../../servers/vendor-keys.ts';
import { activationCases, as, expectMessage } from './customer.ts';
import { addCard, addDisk, dock, undock } from './laptop.ts';

const askForNewKey = 'Ask the vendor for your new key.';

export const keyCases = activationCases({
  async 'from the trial to a key, a refresh, and another machine'(ann) {
    const product = await ann.open({ trial: await ann.desk.sign('TRIAL', { days: 30 }) });
    const trial = await product.checkout('cad');
    expectEqual('the start', [trial.facts.source, await product.activations(), ann.site.requests], ['trial', [], []]);
    const first = await product.activate(` ${ann.key.toLowerCase().replaceAll('-', ' – ')}\n`);
    expectFields('the activation', first, { licensee: 'Änn', isRunningOut: false, problem: undefined });
    expectThat(first.paidUntilMs! > first.fileEndsAtMs! + 300 * dayMs, 'The paid end is not a year away.');
    const seat = await product.checkout('cad', { count: 2 });
    expectFields('the seat', seat.facts, {
      source: 'file',
      licenseId: first.licenseId,
      sourcePath: ann.files('.lic')[0],
    });
    await trial.expectKept();
    await product.close();

    ann.pass(3);
    const refreshed = await ann.run((one) => one.refresh());
    expectEqual('the refreshed activations', refreshed, [{ ...first, fileEndsAtMs: first.fileEndsAtMs! + 3 * dayMs }]);
    ann.moveTo(2);
    await expectError(ann.activate(), 'NO_PLACES');
    ann.moveTo(1);
    await ann.run(async (old) => {
      const held = await old.checkout('cad');
      await old.deactivate('cad');
      expectEqual('the remains', [ann.files(), await old.activations()], [[], []]);
      await expectError(old.checkout('cad'), 'SERVERS_NOT_CONFIGURED');
      await held.expectKept();
    });
    ann.moveTo(2);
    const { licenseId } = await ann.activate();
    expectFields('the seat on the new machine', await ann.checkout(), { licenseId });
  },

  async 'mistakes get clear errors'(ann) {
    for (const activation of [
      'keys.invalid',
      'ftp://127.0.0.1',
      'https://',
      'http://keys.invalid',
      'http://127.0.0.1.invalid',
      'http://localhost.invalid',
      'https://ann:secret@keys.invalid',
      'https://keys.invalid/?a=1',
      'https://keys.invalid/#a',
    ]) {
      const { message } = await expectError(ann.open({ activation }), 'INVALID_ARGUMENT', activation);
      expectThat(!message.includes('secret'), `The message has the password. ${message}`);
    }
    for (const activation of ['https://keys.invalid', 'http://localhost:1/a', 'http://127.1.2.3', 'http://[::1]:1'])
      await ann.open({ activation });
    // A client uses no proxy for loopback.
    const product = await ann.open({ proxy: 'http://127.0.0.1:1' });
    await expectError(product.refresh(), 'NOT_ACTIVATED');
    await expectError(product.deactivate(), 'NOT_ACTIVATED');
    for (const key of ['', 'ä'.repeat(101)]) await expectError(product.activate(key), 'LICENSE_KEY_INVALID');
    expectEqual('the requests', ann.site.requests, []);
    // A serial number that an import has replaced gets the same answer as any other.
    for (const key of [ann.key.slice(1), '"\\', 'STUDIO-2024-10457'])
      expectMessage(await expectError(product.activate(key), 'LICENSE_KEY_INVALID'), askForNewKey);
    const forServers = await ann.site.sell({ customer: 'firm', machines: undefined });
    await expectError(product.activate(forServers), 'LICENSE_KEY_WRONG_KIND');
    await expectError(ann.activate({ vendorKeys: [strangersKey.publicKey] }), 'NO_COMMON_VENDOR_KEY');
    await expectError(ann.activate({ vendor: 'globex' }), 'LICENSE_KEY_UNKNOWN');
    expectEqual('the files', ann.files(), []);
  },

  async 'a product without the option never contacts the vendor'(ann) {
    const { licenseId } = await ann.activate();
    ann.pass(25);
    const without = { activation: undefined, localLicenses: true };
    expectFields('the seat', await ann.checkout(without), { licenseId });
    ann.pass(10);
    const product = await ann.open(without);
    await expectError(product.checkout('cad'), 'EXPIRED');
    for (const call of ['activate', 'activations', 'refresh', 'deactivate', 'activationRequest'] as const)
      await expectError(product[call](ann.key), 'INVALID_ARGUMENT', call);
    expectEqual('the number of requests', ann.site.requests.length, 1);
  },

  async 'five weeks in a drawer'(ann) {
    const { licenseId } = await ann.activate();
    const options = { trial: await ann.desk.sign('TRIAL', { days: 30 }) };
    ann.pass(35);
    const seats = await ann.run((one) => Promise.all([one.checkout('cad'), one.checkout('cad')]), options);
    for (const { facts } of seats) expectFields('the seat', facts, { licenseId });
    ann.expectRefreshes(1, 'for two checkouts at once');
    ann.pass(35);
    const [feature] = await ann.run((one) => one.features());
    expectEqual("the feature's end", feature?.expiresAtMs, seats[0].facts.expiresAtMs! + 35 * dayMs);
  },

  async 'a program that runs for a second keeps its file fresh'(ann) {
    const { fileEndsAtMs } = await ann.activate();
    await ann.checkout();
    ann.expectRefreshes(0, 'of a new file');
    ann.pass(25);
    await (await ann.open()).checkout('cad');
    await ann.desk.processes.kill(as.ann);
    expectEqual("the file's end", ann.record()['fileEndsAtMs'], fileEndsAtMs! + 25 * dayMs);
  },

  async 'a short program gets an add-on by the next day'(ann) {
    await ann.activate();
    await ann.site.order({ add: { cam: 1 } });
    ann.site.delay = () => sleep(200);
    ann.pass(1.01);
    await ann.run((one) => one.checkout('cam'));
    ann.expectRefreshes(1, 'on the next day');
    ann.pass(0.95);
    await ann.checkout();
    ann.expectRefreshes(0, 'within a day of a refresh');
  },

  async "a held seat outlasts its file's end"(ann) {
    await ann.activate();
    const product = await ann.open();
    const seat = await product.checkout('cad');
    for (const refresh of [
      () => product.refresh(),
      () => ann.run((one) => one.refresh(), {}, as.annAgain),
      async () => {},
    ]) {
      ann.pass(18);
      await refresh();
      await (await product.checkout('cad')).checkin();
      await seat.untilHolds(true);
    }
  },

  async 'a refund stops the refreshes, and removes nothing'(ann) {
    await ann.activate();
    const record = ann.record();
    await ann.site.order({ cancel: true });
    ann.pass(25);
    const refusal = await ann.run(async (product) => {
      await product.checkout('cad');
      expectFields('the activation', (await product.activations())[0]!, { problem: 'SALE_ENDED', isRunningOut: false });
      return expectError(product.refresh(), 'SALE_ENDED');
    });
    ann.pass(6);
    expectMessage(await expectError(ann.checkout(), 'EXPIRED'), refusal.message.split('SALE_ENDED: ')[1]!);
    expectEqual('the record', ann.record(), record);
  },

  async 'a late renewal revives an expired machine'(ann) {
    const { paidUntilMs } = await ann.activate();
    ann.pass(360);
    await ann.checkout();
    ann.pass(4);
    const [last] = await ann.run((one) => one.activations());
    expectFields('the last file', last!, { fileEndsAtMs: paidUntilMs, isRunningOut: false });
    ann.pass(10);
    await expectError(ann.checkout(), 'EXPIRED');
    await ann.site.order({ renew: '1y' });
    await ann.checkout();
  },

  async 'a replaced key and a released place'(ann) {
    const product = await ann.open();
    const first = await product.activate(ann.key);
    const key = await ann.site.sales.key('ann', { replace: true });
    expectMessage(await expectError(product.activate(ann.key), 'LICENSE_KEY_UNKNOWN'), askForNewKey);
    await product.refresh();
    await ann.site.sales.release('ann', 'desk');
    await expectError(product.refresh(), 'MACHINE_RELEASED');
    await product.checkout('cad');
    expectEqual('the activation by the new key', await product.activate(key), first);
  },

  async 'two keys on one machine'(ann) {
    const product = await ann.open();
    const forGood = await ann.site.sell({ customer: 'firm', products: { cam: 1 }, for: 'permanent' });
    const [own, firm] = [await product.activate(ann.key), await product.activate(forGood)];
    expectEqual('the paid end of a permanent license', firm.paidUntilMs, undefined);
    expectEqual(
      'the activations',
      await product.activations(),
      own.licenseId < firm.licenseId ? [own, firm] : [firm, own],
    );
    await ann.site.sales.release('ann', 'desk');
    ann.pass(1);
    const problems = (await product.refresh()).flatMap(({ problem }) => problem ?? []);
    expectEqual('the problems', problems, ['MACHINE_RELEASED']);
    await expectError(product.deactivate('other'), 'NOT_ACTIVATED');
    await product.deactivate(own.licenseId);
    expectEqual('the other activation', await product.activations(), [
      { ...firm, fileEndsAtMs: firm.fileEndsAtMs! + dayMs },
    ]);
    await product.checkout('cam');
  },

  async "old and new products during a change of the vendor's key"(ann) {
    const { licenseId } = await ann.activate();
    ann.pass(0.1);
    const updated = { vendorKeys: [nextKey.publicKey] };
    for (const options of [updated, {}, updated]) expectFields('the seat', await ann.checkout(options), { licenseId });
    ann.expectRefreshes(1, 'for the new key');
    await ann.run((one) => one.deactivate('cad'), updated);
    expectEqual('the files', ann.files(), []);
  },

  async 'one more network card takes no further place'(ann) {
    addCard(ann.desk.machine, 11);
    const first = await ann.activate();
    expectFields('the request', JSON.parse(ann.site.requests[0]!.body) as object, { cardsVary: false });
    addCard(ann.desk.machine, 12);
    ann.desk.machine.remove(ann.directory());
    expectEqual('the second activation', await ann.activate(), first);
    await ann.checkout();
  },

  async 'a laptop leaves the docks in which it was activated'(ann) {
    const { machine } = ann.desk;
    const docks = [21, 22, 23, 24, 25, 26];
    addCard(machine, 11);
    addDisk(machine, 11);
    const hostId = await ann.desk.hostId();
    for (const number of docks) dock(machine, number, number % 2 === 0 ? 'usb' : 'thunderbolt');
    await ann.activate();
    for (const number of docks) undock(machine, number);
    await ann.checkout();
    await ann.run((one) => one.refresh());
    for (const { path, body } of ann.site.requests)
      expectFields(`the body of ${path}`, JSON.parse(body) as object, { hostId, cardsVary: false });
    await ann.run((one) => one.deactivate('cad'));
  },

  async 'a machine without a network'(ann) {
    const product = await ann.open();
    const text = await product.activationRequest(ann.key);
    expectEqual('the requests', ann.site.requests, []);
    const { vendor, key } = ann;
    const machine = { hostId: await ann.desk.hostId(), name: 'desk', vendorKeys: [keyIdOf(vendorKey.publicKey)] };
    expectFields('the request', JSON.parse(text) as object, { licActivation: 1, vendor, key, ...machine });
    await product.install(await ann.site.exchange(text));
    ann.pass(300);
    await product.checkout('cad');
    expectEqual('the activations', await product.activations(), []);
  },
});

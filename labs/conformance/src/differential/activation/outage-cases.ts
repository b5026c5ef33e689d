// A service that is down, and networks that answer in its place.

import { dayMs } from '@lic/runtime/internal/durations';
import { until } from '@lic/support/waiting';
import { expectEqual, expectError, expectFields, expectThat } from '../../runner/expectations.ts';
import { signInAdvice } from '../../scenarios/hosted/advice.ts';
import { activationCases, as, expectBounded, expectMessage, patient } from './customer.ts';
import { down, type Fault } from './vendor-site.ts';

const unavailable = 'ACTIVATION_UNAVAILABLE';
const answerBytesMax = 4 * 1024 * 1024;

/** Answers in chunks. */
const answer =
  (status: number, body: string | object, headers = {}): Fault =>
  (response) =>
    response.writeHead(status, headers).end(typeof body === 'string' ? body : JSON.stringify(body));
const hang: Fault = () => {};

export const outageCases = activationCases({
  async 'a hanging service delays only one program an hour'(ann) {
    await ann.activate();
    ann.site.fault = hang;
    ann.pass(2);
    const product = await ann.open({}, as.annAgain);
    await expectBounded('The checkout', product.checkout('cad'));
    const { driver } = await ann.desk.channel(as.annAgain);
    await expectBounded('Closing', product.close());
    await expectBounded('The exit', driver.end());
    await ann.desk.processes.kill(as.annAgain);
    ann.expectRefreshes(1, 'of a due file');
    ann.pass(0.5 / 24);
    await ann.checkout();
    await ann.run((one) => one.features());
    expectFields('the activation', (await ann.run((one) => one.activations()))[0]!, { problem: unavailable });
    ann.expectRefreshes(0, 'within the hour');
    ann.site.fault = undefined;
    ann.pass(0.6 / 24);
    await ann.checkout();
    ann.expectRefreshes(1, 'after the hour');
    expectFields('the activation', (await ann.run((one) => one.activations()))[0]!, { problem: undefined });
  },

  async 'an expired file is refreshed within the hour of a failure'(ann) {
    await ann.activate();
    ann.site.fault = down;
    ann.pass(35);
    await ann.run(async (product) => {
      for (const _ of [1, 2]) expectMessage(await expectError(product.checkout('cad'), 'EXPIRED'), '503');
      expectFields('the activation', (await product.activations())[0]!, { problem: unavailable, isRunningOut: true });
    });
    ann.expectRefreshes(1, 'for two checkouts in a row');
    ann.site.fault = undefined;
    await ann.checkout();
  },

  async 'a wrong clock neither floods the service nor stops the refreshes'(ann) {
    await ann.activate();
    ann.desk.machine.moveClock(27 * dayMs);
    for (const _ of [1, 2, 3]) await ann.checkout();
    ann.expectRefreshes(1, 'under a clock that is ahead');
    ann.desk.machine.moveClock(-27 * dayMs);
    ann.pass(25);
    await ann.checkout();
    ann.expectRefreshes(1, 'with an attempt in the future');
  },

  async 'activate and deactivate are repeated after a short fault, and a refresh is not'(ann) {
    const product = await ann.open(patient);
    const failOnce = (fault: Fault): void => {
      ann.site.fault = (response) => {
        ann.site.fault = undefined;
        fault(response);
      };
    };
    failOnce(answer(502, 'Bad Gateway'));
    await product.activate(ann.key);
    failOnce(answer(502, 'Bad Gateway'));
    await expectError(product.refresh(), unavailable);
    failOnce(answer(429, { error: { code: 'OF_A_LATER_VERSION', message: 'Wait.' } }));
    await product.deactivate('cad');
    failOnce(answer(503, { error: { code: 'NEEDS_CLERK', message: 'Ask the vendor.' } }));
    await expectError(product.activate(ann.key), 'NEEDS_CLERK', 'a refusal with a known code');
    const paths = ann.site.requests.map(({ path }) => path.replace('/v1/', ''));
    expectEqual('the requests', paths, ['activate', 'activate', 'refresh', 'deactivate', 'deactivate', 'activate']);
  },

  async 'wrong answers change nothing'(ann) {
    const product = await ann.open();
    const { licenseId } = await product.activate(ann.key);
    const record = ann.record();
    const changed = (fields: object): Fault => answer(200, { ...record, ...fields });
    const signed = async (id: string, terms = {}) => changed({ license: await ann.desk.sign(id, {}, terms) });
    const padded = (bytes: number) =>
      answer(200, JSON.stringify(record) + ' '.repeat(bytes - Buffer.byteLength(JSON.stringify(record))));
    const faults: readonly (readonly [string, Fault, code?: string])[] = [
      ["a captive portal's page", answer(200, '<html>Sign in</html>')],
      ['an empty answer', answer(200, '')],
      ['null', answer(200, 'null')],
      ['deep nesting', answer(200, '['.repeat(100_000))],
      ['the redirect 302', answer(302, '', { location: `${ann.site.url}moved` })],
      ['the redirect 307', answer(307, '', { location: `${ann.site.url}moved` })],
      ['an unknown code', answer(409, { error: { code: 'NO_SEATS', message: 'No.' } })],
      ['a record with the status 500', answer(500, record)],
      [
        'half an answer',
        (response) => response.writeHead(200, { 'content-length': 99 }).write('{', () => response.destroy()),
      ],
      ['a huge answer', padded(answerBytesMax + 1)],
      ['a path as the key id', changed({ keyId: '/../../x' })],
      ['a long token', changed({ token: 'x'.repeat(1025) })],
      ['a text as a time', changed({ refreshAtMs: 'soon' })],
      ['a license with another id', await signed('OTHER')],
      ["another vendor's license", await signed(licenseId, { vendor: 'globex' })],
      ['a changed license', changed({ license: record['license']!.replace('"cad"', '"cam"') }), 'LICENSE_SIGNATURE'],
      ["another machine's license", await signed(licenseId, { hostId: 'host:m0123456789abcdef' }), 'HOST_ID_MISMATCH'],
    ];
    for (const [what, fault, code = unavailable] of faults) {
      ann.site.fault = fault;
      for (const error of [
        await expectError(product.refresh(), code, what),
        await expectError(product.activate(ann.key), code, what),
      ]) {
        if (code === unavailable) expectMessage(error, ann.site.url.slice(0, -1));
        for (const secret of [ann.key, record['token']!])
          expectThat(!error.message.includes(secret), `The error for ${what} has a secret.`);
      }
      await expectError(product.deactivate('cad'), unavailable, what);
      expectEqual(`the record after ${what}`, [ann.record(), ann.files('.lic').length], [record, 1]);
    }
    expectThat(!ann.site.requests.some(({ path }) => path === '/moved'), 'The client has followed a redirect.');
    await product.checkout('cad');
    for (const fault of [padded(answerBytesMax), changed({ fromTheFuture: [{}] })]) {
      ann.site.fault = fault;
      expectFields('the activation', (await product.refresh())[0]!, { licenseId, problem: undefined });
    }
  },

  async "a redirect's error names its target, without secrets"(ann) {
    ann.site.fault = answer(308, '', { location: 'https://ann:secret@new.vendor.test/keys?session=secret' });
    const error = await expectError(ann.activate(), unavailable);
    expectMessage(error, 'it redirects to https://new.vendor.test/keys');
    expectMessage(error, signInAdvice);
    expectThat(!error.message.includes('secret'), `The message has a secret. ${error.message}`);
  },

  async 'a late answer does not undo a deactivation'(ann) {
    const product = await ann.open();
    await product.activate(ann.key);
    const late = answer(200, ann.record());
    let send: (() => void) | undefined;
    ann.site.fault = (response) => {
      send = () => late(response);
      ann.site.fault = undefined;
    };
    const refreshed = Promise.allSettled([product.refresh()]);
    const sendLate = await until('the refresh', () => send);
    await ann.run((one) => one.deactivate('cad'));
    sendLate();
    await refreshed;
    expectEqual('the remains', [ann.files('.json'), ann.files('.lic'), await product.activations()], [[], [], []]);
  },
});

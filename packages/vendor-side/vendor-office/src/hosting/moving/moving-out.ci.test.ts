import { cp, rm } from 'node:fs/promises';
import { parseLicense, splitLicenses } from '@lic/core';
import { formatPersonalKey, personalPublicKeyOf } from '@lic/core/internal';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, it } from 'vitest';
import {
  accessSecretOf,
  hostedIdentityOf,
  parseHostingSecret,
  pullTokenOf,
} from '../../hosting-protocol/hosting-secret.ts';
import { personalCheckOf } from '../../hosting-protocol/personal-key-checks.ts';
import type { Order } from '../../input/order.ts';
import { Sales } from '../../sales/sales.ts';
import { withProof } from '../../servers/messages.ts';
import { callOffBody, moveBody, moveCalls } from '../../servers/move-messages.ts';
import { type CallInput, type CallName, runCall } from '../../staff/calls.ts';
import type { Role } from '../../staff/roles.ts';
import { httpOffice, workingSigner } from '../../testing/http-office.ts';
import { administratorOf, serverKeyPair } from '../../testing/key-pairs.ts';
import { PageBrowser } from '../../testing/page-browser.ts';
import { vendorKeys } from '../../testing/sales-office.ts';
import { products, refusal } from '../../testing/sample-office.ts';

const hostedAddresses = ['tls://seats.example.com:443'];
const servers = ['tls://a.example.com:7411', 'tls://b.example.com:7411', 'tls://c.example.com:7411'];
const identities = [await serverKeyPair(1), await serverKeyPair(2), await serverKeyPair(3)] as const;
const stranger = await serverKeyPair(4);
const bea = await administratorOf({ adminSecret: 'the secret of bea' });
const hostIdOf = (machine: number) => `host:m${String(machine).repeat(16)}`;
const licensesIn = (text: string) => splitLicenses(text).map((one) => parseLicense(one));
const period = { type: 'subscription', customer: 'acme', products: { compare: 5 }, hosted: true };

/** A served office in which a shop has sold five hosted seats to `acme`. */
async function movingOffice() {
  const served = await httpOffice();
  const { sample, clerk: office } = served;
  await sample.sell(products, { hosting: { addresses: hostedAddresses } });
  const service = await served.start();
  const post = await served.shop();
  const { key } = (await post({ ...period, reference: 'p1', from: '2026-01-11', until: '2027-01-10' })).body;
  const sales = new Sales(office);
  const { label = '' } = await sales.sale('acme');
  const call = <Name extends CallName>(name: Name, input: CallInput<Name>, role: Role = 'admin') =>
    runCall(name, input, { office, clerk: { name: 'ann', role }, order: office.issue.bind(office) });
  let adminAccess = await sales.adminSecret('acme');
  const administrator = () => administratorOf(adminAccess);
  const hostingSecret = async () => {
    const secret = parseHostingSecret((await call('hostingSecret', {})).secret);
    if (secret === undefined) throw new Error('The call has returned no hosting secret.');
    return secret;
  };
  const world = {
    ...served,
    ...{ served, service, key, sales, call, post, administrator, hostingSecret, label },
    /** Changes when the commands are started again. */
    attempt: 1,
    async ask(rank: 1 | 2 | 3, options: AskOptions = {}) {
      const { backupOf, server = identities[rank - 1] ?? stranger, signer = await administrator() } = options;
      const run = `run-${rank}-${world.attempt}-${server.publicKey.slice(-8)}`.padEnd(20, '0');
      const fields = { licSetup: 1 as const, key, servers, rank, run, backupOf, hostId: hostIdOf(rank) };
      const body = await moveBody(
        { ...fields, ledgerVersionMax: options.ledgerVersionMax },
        { server, administrator: signer === 'none' ? undefined : signer },
      );
      return (await served.ask(moveCalls.move.path, body)).body;
    },
    async callOff(signer?: KeyPair) {
      const body = await callOffBody({ key, atMs: office.store.runtime.now() }, signer ?? (await administrator()));
      return (await served.ask(moveCalls.callOff.path, body)).body;
    },
    async pull(fields: object = {}) {
      const secret = await hostingSecret();
      const body = { label, identity: (await hostedIdentityOf(secret, label)).publicKey, ...fields };
      return (await served.ask('/v1/hosting/pull', body, { authorization: `Bearer ${pullTokenOf(secret)}` })).body;
    },
    /** Reports these keys as the admins of a server that has added the first administrator's present key. */
    async report(keys: readonly object[], atMs = office.store.runtime.now()) {
      return world.pull({ admins: { atMs, officeKey: (await administrator()).publicKey, keys } });
    },
    async replaceSecret(): Promise<void> {
      adminAccess = await sales.adminSecret('acme', { replace: true });
    },
    redeem: async (entered: string = key) =>
      (await served.ask('/v1/activate', { licActivation: 1, vendor: 'vendor', key: entered, vendorKeys, hosted: true }))
        .body,
    listed: async () => (await call('orders', {})).serverRequests?.[0],
    decision: async () => ({ customer: 'acme', reference: (await world.listed())?.reference ?? '' }),
    order: (order: Partial<Order>) => sample.issue(order, { confirmed: true }),
    async register(): Promise<void> {
      for (const rank of [1, 2, 3] as const) await world.ask(rank);
    },
    /** Takes a move up to the hosting process's report, and returns its id. */
    async close(report: object = {}): Promise<string> {
      await world.register();
      await call('acceptServers', await world.decision());
      const { id } = (await world.pull()).move;
      await world.pull({ closedFor: id, ...report });
      return id;
    },
    async personalKey(digit: string) {
      const secret = digit.repeat(64);
      const publicKey = await personalPublicKeyOf(secret);
      const check = personalCheckOf(await hostingSecret(), label, publicKey);
      return { text: formatPersonalKey({ label, secret, check }), short: publicKey.slice(-12) };
    },
    /** Copies the office, and returns the function that puts the copy back. */
    async backUp(copy: TemporaryDirectory): Promise<() => Promise<void>> {
      await cp(sample.directory.path, copy.path, { recursive: true });
      return async () => {
        await rm(sample.directory.path, { recursive: true });
        await cp(copy.path, sample.directory.path, { recursive: true });
        world.service = await served.start({ isRestored: true });
      };
    },
  };
  return world;
}

function gate() {
  let open = (): void => {};
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { opened, open };
}

type KeyPair = typeof stranger;

interface AskOptions {
  readonly backupOf?: string;
  readonly ledgerVersionMax?: number;
  readonly server?: KeyPair;
  readonly signer?: KeyPair | 'none';
}

describe('a move out of hosted seats', () => {
  it('is signed only after the acceptance, the closing and the backup, and each step may be repeated', async () => {
    await using office = await movingOffice();
    const record = await office.redeem();
    const before = await office.pull();
    expect(await office.ask(1)).toMatchObject({ state: 'registering', message: expect.stringContaining('b.example') });
    await expect(office.call('acceptServers', await office.decision())).rejects.toMatchObject(
      refusal('ORDER_INVALID', 'have not sent a request yet'),
    );
    await office.register();
    expect(await office.ask(1, { backupOf: 'early' })).toEqual({ state: 'waiting', message: expect.any(String) });
    expect(await office.pull()).toEqual(before);
    expect((await office.listed())?.reasons).toEqual([
      expect.stringContaining('checkouts pause for at least six minutes, and seats in use may be lost'),
      expect.stringContaining('can be cancelled'),
    ]);

    const decision = await office.decision();
    await expect(office.call('acceptServers', decision, 'sales')).rejects.toMatchObject({ code: 'FORBIDDEN' });
    const accepted = await office.call('acceptServers', decision);
    const { moveId, hosted } = await office.ask(1);
    expect(await office.call('acceptServers', decision)).toEqual(accepted);
    const closing = await office.pull();
    expect(closing).toMatchObject({ move: { id: moveId, isSigned: false }, accessIds: [hosted.access.id] });
    expect(closing.revision).toBeGreaterThan(before.revision);
    expect(hosted.access.id).not.toBe(record.access.id);
    expect(hosted.access.secret).toBe(accessSecretOf(await office.hostingSecret(), hosted.access.id));
    expect((await office.ask(1, { server: stranger })).error).toMatchObject(
      refusal('NEEDS_CLERK', 'differs from the accepted request'),
    );

    await office.start();
    office.attempt++;
    expect((await office.ask(1, { backupOf: moveId })).state).toBe('accepted');
    await office.pull({ closedFor: moveId });
    expect((await office.ask(1)).state).toBe('accepted');
    expect((await office.ask(1, { backupOf: 'another' })).state).toBe('accepted');
    expect((await office.ask(2, { backupOf: moveId })).state).toBe('accepted');
    const signed = await office.ask(1, { backupOf: moveId });
    expect(signed).toMatchObject({ state: 'signed', moveId, issued: { isFirst: false } });
    const [license] = licensesIn(signed.issued.license);
    expect(license?.servers.map(({ key }) => key)).toEqual(identities.map(({ publicKey }) => publicKey));
    expect(license?.supersedes).toEqual(licensesIn(before.license).map(({ id }) => id));
    expect((await office.clerk.lastFile('acme')).entry).toMatchObject({ file: accepted.file, by: 'ann' });
    expect(await office.ask(1, { backupOf: moveId })).toEqual(signed);
    expect(await office.ask(3, { signer: 'none' })).toEqual(signed);
    expect((await office.ask(3, { server: stranger })).error.code).toBe('NEEDS_CLERK');
    expect(await office.call('acceptServers', decision)).toEqual(accepted);
    expect(await office.listed()).toBeUndefined();

    for (const next of [(await office.refresh(record.token)).body, await office.redeem()]) {
      expect(next).toMatchObject({ kind: 'hosted', licenseId: record.licenseId, addresses: servers });
      expect(next).not.toHaveProperty('access');
    }
    expect((await office.callOff()).error.code).toBe('MOVE_SIGNED');
    await expect(office.call('declineServers', decision)).rejects.toMatchObject({ code: 'MOVE_SIGNED' });
  });

  it('is explained to valid keys and tokens from its acceptance until it is called off', async () => {
    await using office = await movingOffice();
    const { token, access } = await office.redeem();
    const answers = async () => [(await office.refresh(token)).body, await office.redeem()];
    await office.register();
    expect(await answers()).toMatchObject([{ access }, { access }]);

    await office.call('acceptServers', await office.decision());
    const error = refusal('NEEDS_CLERK', 'are being moved');
    expect(await answers()).toMatchObject([{ error }, { error }]);
    await office.callOff();
    expect(await answers()).toMatchObject([{ access }, { access }]);
  });

  it('is not revealed to a replaced key or its token', async () => {
    await using office = await movingOffice();
    const { token } = await office.redeem();
    await office.close();
    await office.sales.key('acme', { replace: true });
    const error = { code: 'LICENSE_KEY_UNKNOWN', message: expect.not.stringContaining('move') };
    expect([(await office.refresh(token)).body, await office.redeem()]).toMatchObject([{ error }, { error }]);
  });

  it("needs the first administrator's present secret", async () => {
    await using office = await movingOffice();
    const { body: old } = await office.served.ask('/v1/servers/sale', { key: office.key });
    expect(old.error).toMatchObject(refusal('LICENSE_KEY_WRONG_KIND', 'for hosted seats'));
    expect((await office.ask(1, { signer: 'none' })).error).toMatchObject(
      refusal('FORBIDDEN', 'shared with all users'),
    );
    expect((await office.ask(1, { signer: stranger })).error.code).toBe('FORBIDDEN');
    const named = { ...stranger, publicKey: (await office.administrator()).publicKey };
    expect((await office.ask(1, { signer: named })).error.code).toBe('FORBIDDEN');
    expect(await office.listed()).toBeUndefined();

    await office.register();
    await office.replaceSecret();
    expect(await office.listed()).toBeUndefined();
    await office.close();
    expect((await office.callOff(stranger)).error.code).toBe('FORBIDDEN');
    const leaked = await office.administrator();
    const { access } = (await office.ask(1)).hosted;
    await office.replaceSecret();
    expect((await office.ask(1, { signer: leaked })).error.code).toBe('FORBIDDEN');
    expect((await office.pull()).accessIds).toEqual([(await office.ask(1)).hosted.access.id]);
    expect((await office.pull()).accessIds).not.toContain(access.id);
  });

  it.each(['vendor', 'customer'])('is called off by the %s, and its backup is void in the next move', async (by) => {
    await using office = await movingOffice();
    const { access } = await office.redeem();
    const first = await office.close();
    const decision = await office.decision();
    const closed = await office.pull();
    if (by === 'vendor') await office.call('declineServers', decision);
    else expect(await office.callOff()).toMatchObject({ wasMoving: true });
    expect(await office.callOff()).toMatchObject({ wasMoving: false });
    const opened = await office.pull({ closedFor: first });
    expect(opened).not.toHaveProperty('move');
    expect(opened.accessIds).toEqual([access.id]);
    expect(opened.revision).toBeGreaterThan(closed.revision);
    expect((await office.ask(1, { backupOf: first })).error).toMatchObject(
      refusal('NEEDS_CLERK', 'remain on the hosted server'),
    );
    expect(await office.listed()).toBeUndefined();

    office.attempt++;
    await office.register();
    await expect(office.call('acceptServers', decision)).rejects.toMatchObject({ code: 'OFFICE_CHANGED' });
    await office.call('acceptServers', await office.decision());
    const { id } = (await office.pull({ closedFor: first })).move;
    expect((await office.ask(1, { backupOf: id })).state).toBe('accepted');
    await office.pull({ closedFor: id });
    expect((await office.ask(1, { backupOf: first })).state).toBe('accepted');
    expect((await office.ask(1, { backupOf: id })).state).toBe('signed');
  });

  it('is not called off by another process while the service signs', async () => {
    await using office = await movingOffice();
    const backupOf = await office.close();
    const decision = await office.decision();
    const signing = gate();
    const mayGoOn = gate();
    const sign: typeof workingSigner.sign = async (bytes) => {
      signing.open();
      await mayGoOn.opened;
      return workingSigner.sign(bytes);
    };
    await office.start({ signers: [{ publicKey: workingSigner.publicKey, sign }] });
    const answer = office.ask(1, { backupOf });
    await signing.opened;
    const callOff = office.call('declineServers', decision).catch((error: unknown) => error);
    expect(await office.listed()).toMatchObject({ move: 'accepted' });
    mayGoOn.open();
    expect((await answer).state).toBe('signed');
    expect(await callOff).toMatchObject({ code: 'MOVE_SIGNED' });
  });

  it('leaves a sale for servers, which nothing moves back', async () => {
    await using office = await movingOffice();
    const { key, served } = office;
    const id = await office.close();
    await office.ask(1, { backupOf: id });
    expect((await served.ask('/v1/servers/sale', { key })).body).toMatchObject({ servers, moveId: id });
    const next = { ...period, reference: 'p2', from: '2027-01-11', until: '2028-01-10' };
    expect((await office.post(next)).body.state).toBe('recorded');
    const first = { ...period, reference: 'p1', from: '2026-01-11', until: '2027-01-10' };
    expect((await office.post(first)).body).toMatchObject({ state: 'recorded', key });
    const { text } = await office.order({ add: { compare: 2 }, for: '1y' });
    expect(await office.sales.sale('acme')).toMatchObject({
      kind: 'servers',
      label: office.label,
      paidUntil: '2028-01-10',
    });
    const fields = { vendor: 'vendor', customer: 'acme', atMs: office.clerk.store.runtime.now() };
    expect((await served.ask('/v1/servers/pull', await withProof('pull', fields, identities[1]))).body).toEqual({
      license: text,
    });

    const wish = { licSetup: 1 as const, key, servers, rank: 3, run: 'r'.repeat(16), hostId: hostIdOf(4) };
    await served.ask('/v1/servers/replace', await withProof('replace', wish, stranger));
    const request = await office.listed();
    expect(request?.summary).toContain('a new machine replaces');
    await runCall('acceptServers', await office.decision(), {
      office: office.clerk,
      clerk: { name: 'ann', role: 'admin' },
      order: (order, options) => office.clerk.issue(order, { ...options, signer: workingSigner }),
    });
    expect((await office.sales.sale('acme')).servers[2]?.key).toBe(stranger.publicKey);

    const noWayIn = refusal('ORDER_INVALID', 'under a new customer name');
    const sale = { customer: 'acme', products: { compare: 1 }, for: '1y', hosted: true };
    await expect(office.sales.sell(sale)).rejects.toMatchObject(noWayIn);
    await expect(office.order({ undo: 'acme-0003' })).rejects.toMatchObject({ code: 'ORDER_INVALID' });

    const { entry } = await office.clerk.lastFile('acme');
    for (const generation of [1, 2]) {
      await office.sample.sell(products, { hosting: { addresses: hostedAddresses, generation } });
      const pulled = await office.pull({ startId: 's'.repeat(22) });
      expect(pulled).toMatchObject({ move: { id, isSigned: true }, accessIds: [], isFirstStart: false });
      expect(pulled).not.toHaveProperty('license');
    }
    expect((await office.clerk.lastFile('acme')).entry).toEqual(entry);
  });

  it("can't be undone while it is the last order", async () => {
    await using office = await movingOffice();
    await office.ask(1, { backupOf: await office.close() });
    await expect(office.order({ undo: 'acme-0003' })).rejects.toMatchObject(refusal('ORDER_INVALID', 'into hosting'));
  });

  it("is decided on the staff's page", async () => {
    await using office = await movingOffice();
    await office.register();
    const page = new PageBrowser(office.service.handleStaff);
    await page.open('/sign-in', { token: (await office.call('addStaff', { name: 'bea', role: 'admin' })).token });
    const waiting = await page.open('/waiting');
    expect(waiting.text).toContain('checkouts pause for at least six minutes');
    for (const path of ['/replace-key', '/replace-secret'])
      expect((await page.open(path, { customer: 'acme' })).text).toContain('own servers will be dropped');
    const accepted = await page.open('/accept-servers', waiting.hidden);
    expect(accepted.text).toMatch(/The move was accepted.*Cancel the move/);
    expect((await page.open('/replace-key', { customer: 'acme' })).text).toContain('The accepted move will continue');
    const question = await page.open('/call-off-move', accepted.hidden);
    const calledOff = await page.open('/call-off-move', { ...question.hidden, confirmed: 'yes' });
    expect(calledOff.text).toMatch(/was cancelled.*Nothing is waiting/);
    expect((await page.open('/customer?customer=acme')).text).toMatch(/Move cancelled.*Move/);
  });
});

describe("a customer's admins", () => {
  const onlyBea = [{ key: bea.publicKey }];

  it('may move out and call off while they are present, and the request of a removed one is dropped', async () => {
    await using office = await movingOffice();
    await office.register();
    await office.report(onlyBea);
    expect(await office.listed()).toBeUndefined();
    expect((await office.ask(1)).error.code).toBe('FORBIDDEN');

    for (const rank of [1, 2, 3] as const) await office.ask(rank, { signer: bea });
    await office.call('acceptServers', await office.decision());
    // A pull without a report is that of an older process.
    expect((await office.pull()).moveSigners).toEqual([bea.publicKey]);
    await office.start();
    expect((await office.callOff()).error.code).toBe('FORBIDDEN');
    expect(await office.callOff(bea)).toMatchObject({ wasMoving: true });
  });

  it('are those of the newest report, until their role expires or the vendor replaces their secret', async () => {
    await using office = await movingOffice();
    const nowMs = office.clerk.store.runtime.now();
    const isAdmin = async (signer?: KeyPair) => (await office.callOff(signer)).error === undefined;
    await office.report([{ key: stranger.publicKey }], nowMs + 86_400_000);
    await office.report([
      { key: bea.publicKey, isFirst: true },
      { key: stranger.publicKey, untilMs: nowMs },
    ]);
    await office.report([{ key: stranger.publicKey }], nowMs - 1);
    expect([await isAdmin(), await isAdmin(bea), await isAdmin(stranger)]).toEqual([false, true, false]);
    await office.replaceSecret();
    expect([await isAdmin(), await isAdmin(bea)]).toEqual([true, false]);
  });

  it('lose a move that the process refuses, unless a restore may have lost its license', async () => {
    await using office = await movingOffice();
    await using copy = await TemporaryDirectory.make();
    const { access } = await office.redeem();
    const refusedMove = await office.close();
    const restore = await office.backUp(copy);
    expect(await office.pull({ refusedMove: 'another' })).toHaveProperty('move');
    expect((await office.pull({ refusedMove })).accessIds).toEqual([access.id]);
    expect((await office.ask(2)).error).toMatchObject(refusal('NEEDS_CLERK', 'no longer has the admin'));

    await restore();
    const answer = await office.pull({ refusedMove });
    expect([answer.move.id, answer.moveSigners]).toEqual([refusedMove, undefined]);
  });
});

describe('an office that has lost the license of a move in a restore', () => {
  it('keeps the hosted server closed, although it has also lost the acceptance', async () => {
    await using office = await movingOffice();
    await using copy = await TemporaryDirectory.make();
    await office.redeem();
    const restore = await office.backUp(copy);
    const id = await office.close();
    await office.ask(1, { backupOf: id });
    const { token } = await office.redeem();
    await restore();
    await office.sales.approve();
    expect((await office.refresh(token)).body.error.code).toBe('ACTIVATION_UNAVAILABLE');
    expect(await office.pull({ closedFor: id })).toMatchObject({ move: { id, isSigned: false } });
    expect((await office.callOff()).error).toMatchObject(refusal('NEEDS_CLERK', 'restored'));
    expect((await office.ask(1, { backupOf: id })).error).toMatchObject(refusal('NEEDS_CLERK', 'restored'));
    expect((await office.listed())?.reasons.at(-1)).toContain('may have lost the license');
    const page = new PageBrowser(office.service.handleStaff);
    await page.open('/sign-in', { token: (await office.call('addStaff', { name: 'bea', role: 'admin' })).token });
    expect((await page.open('/call-off-move', await office.decision())).text).toContain('may have lost the license');
    await office.call('declineServers', await office.decision());
    expect(await office.pull({ closedFor: id })).not.toHaveProperty('move');
  });

  it('learns of the move from a process that has only stored it, and does not take that for the closing', async () => {
    await using office = await movingOffice();
    await using copy = await TemporaryDirectory.make();
    await office.redeem();
    const restore = await office.backUp(copy);
    await office.register();
    await office.call('acceptServers', await office.decision());
    const { id } = (await office.pull()).move;
    await office.pull({ knownMove: id });
    expect((await office.ask(1, { backupOf: id })).state).toBe('accepted');
    await restore();
    expect(await office.pull({ knownMove: id })).toMatchObject({ move: { id, isSigned: false } });
    await office.call('declineServers', await office.decision());
    expect(await office.pull({ knownMove: id })).not.toHaveProperty('move');
  });

  it('signs again only after an approval and a new report of the closing', async () => {
    await using office = await movingOffice();
    await using copy = await TemporaryDirectory.make();
    const backupOf = await office.close();
    const restore = await office.backUp(copy);
    await office.ask(1, { backupOf });
    await restore();
    expect((await office.ask(1, { backupOf })).state).toBe('accepted');
    await office.pull({ closedFor: backupOf });
    expect((await office.ask(1, { backupOf })).error).toMatchObject(refusal('NEEDS_CLERK', 'restored'));
    await office.sales.approve();
    expect((await office.callOff()).error).toMatchObject(refusal('NEEDS_CLERK', 'restored'));
    expect((await office.ask(1, { backupOf })).state).toBe('signed');
  });
});

describe('a move with a machine that names no ledger version', () => {
  const upgraded = { ledgerVersionMax: 13 };
  const withKeys = { admins: { atMs: 0, keys: [], ledgerVersionMin: 13 } };

  it('is refused on that machine if the seats have personal keys, and goes on after its upgrade', async () => {
    await using office = await movingOffice();
    await office.pull(withKeys);
    for (const rank of [1, 2, 3] as const) {
      expect((await office.ask(rank)).error).toMatchObject(refusal('REQUEST_INVALID', 'Upgrade lic'));
      await office.ask(rank, upgraded);
    }
    await office.call('acceptServers', await office.decision());
    expect(await office.pull(withKeys)).toHaveProperty('move');
    expect((await office.ask(1, upgraded)).hosted.ledgerVersionMax).toBe(13);
  });

  it('gets a backup that it can read, but is called off before the closing if keys were issued since', async () => {
    await using office = await movingOffice();
    const { accessIds } = await office.pull();
    for (const rank of [1, 2, 3] as const) await office.ask(rank, rank === 2 ? {} : upgraded);
    await office.call('acceptServers', await office.decision());
    expect((await office.ask(1, upgraded)).hosted.ledgerVersionMax).toBe(12);

    const answer = await office.pull(withKeys);
    expect([answer.move, answer.accessIds]).toEqual([undefined, accessIds]);
    expect((await office.ask(1, upgraded)).error).toMatchObject(refusal('NEEDS_CLERK', 'Upgrade lic'));
  });
});

describe('a move of seats with personal keys', () => {
  const upgraded = { ledgerVersionMax: 13 };
  const optional = { admins: { atMs: 0, keys: [], ledgerVersionMin: 13 } };
  const required = { admins: { ...optional.admins, requiresKeys: true } };

  it('is refused while they are required, and called off if they become required later', async () => {
    await using office = await movingOffice();
    const { accessIds } = await office.pull(required);
    expect((await office.ask(1, upgraded)).error).toMatchObject(refusal('REQUEST_INVALID', 'lic user require off'));
    expect(await office.listed()).toBeUndefined();

    await office.pull(optional);
    for (const rank of [1, 2, 3] as const) await office.ask(rank, upgraded);
    await office.call('acceptServers', await office.decision());
    const answer = await office.pull(required);
    expect([answer.move, answer.accessIds]).toEqual([undefined, accessIds]);
    expect((await office.ask(1, upgraded)).error).toMatchObject(refusal('NEEDS_CLERK', 'lic user require off'));
  });

  it('gives the new addresses only to the keys that were valid, and to their tokens', async () => {
    await using office = await movingOffice();
    const [valid, removed] = [await office.personalKey('a'), await office.personalKey('b')];
    const [kept, ended] = [await office.redeem(valid.text), await office.redeem(removed.text)];
    const backupOf = await office.close({ validKeys: [valid.short, removed.short] });
    await office.pull({ closedFor: backupOf, validKeys: [valid.short] });
    await office.ask(1, { backupOf });

    for (const record of [
      await office.redeem(),
      await office.redeem(valid.text),
      (await office.refresh(kept.token)).body,
    ])
      expect(record.addresses).toEqual(servers);
    for (const answer of [await office.redeem(removed.text), (await office.refresh(ended.token)).body])
      expect(answer).toEqual({ error: expect.objectContaining(refusal('LICENSE_KEY_UNKNOWN', 'removed')) });
  });

  it('locks no key out if the hosting process has reported none for the signed move', async () => {
    await using office = await movingOffice();
    await office.close({ validKeys: [] });
    await office.callOff();
    office.attempt++;
    await office.ask(1, { backupOf: await office.close() });
    expect((await office.redeem((await office.personalKey('a')).text)).addresses).toEqual(servers);
  });
});

// Cases about the names that a client finds for its machine and its user.
import { chmodSync } from 'node:fs';
import type { SeededRandom } from '@lic/testkit';
import { expectEqual, expectThat, Refusal } from '../runner/expectations.ts';
import { type Case, orRefusal } from './desk.ts';
import { accounts, type Login } from './machine/login.ts';
import { type Machine, workDirectory } from './machine/machine.ts';

/** The contents of the files that describe the hardware, by their paths. */
type Facts = Readonly<Record<string, string | undefined>>;

const productUuid = '/sys/class/dmi/id/product_uuid';

function randomFacts({ pick, bytes }: SeededRandom): Facts {
  const hex = (count: number): string => Buffer.from(bytes(count)).toString('hex');
  const written = (text: string) => pick([`${text}\n`, `${text}\n`, text, ` ${text.toUpperCase()} \r\n`, undefined]);
  const id = () => written(pick([hex(16), hex(16), hex(16), '', 'uninitialized', '0'.repeat(32)]));
  const mac = () =>
    written([pick(['00', '3c', '3c', '02', '01']), ...Array.from({ length: 5 }, () => hex(1))].join(':'));
  const serial = () => written(pick([hex(6), `WD-${hex(4)}`, `t10.ATA   Disk  ${hex(3)}`, `ü${hex(4)}`, '0000', '']));
  const card = (name: string): Facts => ({
    [`/sys/class/net/${name}/device/vendor`]: written('0x8086'),
    [`/sys/class/net/${name}/addr_assign_type`]: written(pick(['0', '0', '3'])),
    [`/sys/class/net/${name}/address`]: mac(),
    [`/sys/class/net/${name}/bonding_slave/perm_hwaddr`]: pick([undefined, undefined, mac()]),
  });
  const disk = (name: string, ...files: readonly string[]): Facts => ({
    [`/sys/block/${name}/removable`]: written(pick(['0', '0', '1'])),
    ...Object.fromEntries(files.map((file) => [`/sys/block/${name}/${file}`, serial()])),
  });
  const uuid = pick([[4, 2, 2, 2, 6].map(hex).join('-'), '03000200-0400-0500-0006-000700080009', 'Not Settable']);
  return {
    '/etc/machine-id': id(),
    '/var/lib/dbus/machine-id': id(),
    [productUuid]: written(uuid),
    ...card('eth0'),
    ...card('wlan0'),
    ...disk('sda', 'device/serial', 'device/wwid'),
    ...disk('nvme0n1', 'serial', 'wwid'),
  };
}

function setFacts(machine: Machine, facts: Facts): void {
  // A card without hardware has no directory `device`; the kernel never shows an empty one.
  for (const [path, text] of Object.entries(facts))
    if (text === undefined) machine.remove(path.replace(/\/vendor$/, ''));
    else machine.write(path, text);
  if (facts[productUuid] !== undefined) chmodSync(productUuid, 0o400);
}

/** Binds a license to generated hardware, and then exchanges some of its parts. */
export function hostCase(vendor: string, random: SeededRandom, login: Login): Case {
  const facts = randomFacts(random);
  const changes = Object.fromEntries(Object.entries(randomFacts(random)).filter(() => random.chance(0.3)));
  return {
    vendor,
    logins: [login],
    input: { facts, changes: Object.entries(changes) },
    async play(desk) {
      const path = `${workDirectory}/seat.lic`;
      setFacts(desk.machine, facts);
      const hostId = await desk.hostId();
      desk.verdict.push(hostId ?? 'no host id');
      if (hostId === undefined) return;
      desk.machine.write(path, await desk.sign('HOST', { count: 2 }, { hostId }));
      await (await desk.open({ servers: [path] })).checkout('cad');
      setFacts(desk.machine, changes);
      const result = await orRefusal((await desk.open({ servers: [path] })).checkout('cad'));
      const newId = (await desk.hostId()) ?? '';
      desk.verdict.push(result instanceof Refusal ? result.code : 'seat', newId);
      if (result instanceof Refusal)
        expectThat(result.message.includes(newId), `The error does not name the host id. ${result.message}`);
    },
  };
}

/** Checks the name that a server hears if the product names no user. */
export function userCase(vendor: string, login: Login): Case {
  const { user, variables } = login;
  const expected = accounts.includes(user) ? user : variables['USER'] || variables['LOGNAME'] || 'unknown';
  return {
    vendor,
    logins: [login],
    input: "the user's name",
    async play(desk) {
      const server = await desk.serve();
      await (await desk.open({ servers: [server.address], user: undefined, host: undefined })).checkout('cad');
      const heard = (field: string) => new RegExp(`"${field}":"(.*?)"`).exec(JSON.stringify(server.heard))?.[1];
      expectEqual("the user's name", heard('user'), expected);
      desk.verdict.push(`host ${heard('host')}`);
    },
  };
}

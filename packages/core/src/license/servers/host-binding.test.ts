import { describe, expect, it } from 'vitest';
import { licenseLimits } from '../license.ts';
import { compareHost, hostBindingOf, hostFactHashes, isHost } from './host-binding.ts';
import { type HostFacts, hostIdOf, singleFactId } from './host-id.ts';

const machine: HostFacts = {
  machineId: 'b08dfa6083e7567a1921a715000001fb',
  productUuid: '4C4C4544-0032-4E10-8051-C7C04F4B5931',
  macs: ['3c:fd:fe:00:00:01', '3c:fd:fe:00:00:02'],
  cards: ['3c:fd:fe:00:00:01', '3c:fd:fe:00:00:02'],
  disks: ['S3Z9NB0K123456A'],
};
const other: HostFacts = {
  machineId: 'c18dfa6083e7567a1921a715000001fc',
  productUuid: '5C4C4544-0032-4E10-8051-C7C04F4B5932',
  macs: ['3c:fd:fe:00:00:0a'],
  cards: ['3c:fd:fe:00:00:0a'],
  disks: ['S3Z9NB0K654321B'],
};
const { productUuid: _, ...asService } = machine;

describe('a host id of several facts', () => {
  const hostId = hostBindingOf(machine);

  it('hashes all known facts, and is stable across releases', () => {
    expect(hostId).toMatchInlineSnapshot(
      `"host:ma621984f21909a7a.p76b9dd1269e8ac39.c3f846e09388f60c7.ceffd2790f6f709a9.d62011bdb413a43ce"`,
    );
    expect(hostId).not.toContain(machine.machineId);
  });

  it('matches while more than half of the facts are the same', () => {
    expect(isHost(hostId, machine)).toBe(true);
    for (const fact of ['machineId', 'productUuid', 'cards', 'disks'] as const)
      expect(isHost(hostId, { ...machine, [fact]: other[fact] })).toBe(true);
    expect(isHost(hostId, { ...machine, machineId: other.machineId!, disks: other.disks! })).toBe(false);
    expect(isHost(hostId, other)).toBe(false);
  });

  it('does not match if only the machine id was copied, also in a container', () => {
    expect(isHost(hostId, { ...other, machineId: machine.machineId! })).toBe(false);
    expect(isHost(hostId, { machineId: machine.machineId!, disks: other.disks! })).toBe(false);
  });

  it('needs no fact that a service can not read', () => {
    expect(isHost(hostId, asService)).toBe(true);
    expect(isHost(hostBindingOf(asService), machine)).toBe(true);
    expect(isHost(hostId, { ...asService, cards: other.cards! })).toBe(true);
    expect(isHost(hostId, {})).toBe(false);
  });

  it('matches with an empty machine id, and with one of several cards left', () => {
    expect(isHost(hostId, { ...asService, machineId: '' })).toBe(true);
    expect(isHost(hostId, { ...asService, machineId: '', cards: ['3c:fd:fe:00:00:02', ...other.cards!] })).toBe(true);
    expect(hostFactHashes({ ...asService, machineId: '' })).toMatchObject({ machine: [], disks: [expect.any(String)] });
  });

  it('does not count the serial numbers that emulated disks share', () => {
    const disks = [
      't10.ATA     QEMU HARDDISK                           QM00001',
      'drive-scsi0',
      'persistent-disk-0',
      '',
    ];
    expect(hostFactHashes({ disks }).disks).toEqual([]);
  });

  it('counts a serial number of six digits', () => {
    expect(hostFactHashes({ disks: ['WD-123456'] }).disks).toHaveLength(1);
  });

  it.each(['00:00:00:00:00:00', 'FF:FF:FF:FF:FF:FF', '00:00:00:01', ''])(
    'does not count the card address "%s", which other machines may have too',
    (card) => {
      expect(isHost(hostBindingOf({ cards: [card, ...machine.cards!] }), { cards: [card] })).toBe(false);
    },
  );

  it('is not made while the machine id is unreadable, but an existing one matches', () => {
    const facts = { ...machine, machineId: '', unreadable: 'the registry is locked' };
    expect(() => hostBindingOf(facts)).toThrow(
      expect.objectContaining({ code: 'HOST_ID_UNKNOWN', message: expect.stringContaining('the registry is locked') }),
    );
    expect(isHost(hostId, facts)).toBe(true);
  });

  it('does not match under another prefix', () => {
    expect(isHost(hostId.replace('host:', 'disk:'), machine)).toBe(false);
  });

  it('fits in a license, however many devices there are, and says which facts it compared', () => {
    const many = Array.from({ length: 50 }, (_, index) => String(100_000_000_000 + index));
    const id = hostBindingOf({ ...machine, cards: many, disks: many });
    expect(id.length).toBeLessThanOrEqual(licenseLimits.textCharsMax);
    expect(isHost(id, { cards: many, disks: many })).toBe(true);
    expect(compareHost(hostId, { ...other, machineId: machine.machineId! })).toEqual([
      { kind: 'machine', isSame: true },
      { kind: 'product', isSame: false },
      { kind: 'cards', isSame: false },
      { kind: 'disks', isSame: false },
    ]);
  });

  it('is refused if nothing identifies the machine, and ignores facts of later versions', () => {
    expect(() => hostBindingOf({ macs: ['02:42:ac:11:00:02'] })).toThrow(
      expect.objectContaining({ code: 'HOST_ID_UNKNOWN' }),
    );
    expect(isHost(`${hostId}.x0123456789abcdef`, asService)).toBe(true);
    for (const broken of ['', 'host:', 'host:.', 'host:m', 'machine:', 'x'])
      expect(isHost(broken, machine)).toBe(false);
  });
});

describe('a laptop with fake facts, which knows only the network interfaces that are up', () => {
  const [dock, wifi] = ['3c:fd:fe:00:00:d0', '3c:fd:fe:00:00:f1'];
  const networks = [[dock], [wifi], [dock, wifi], ['02:00:00:00:00:01'], []];
  const macOs = { machineId: machine.machineId! };
  const windows = { ...macOs, productUuid: machine.productUuid! };
  const answers = (hostId: string, facts: HostFacts) =>
    new Set(networks.map((macs) => isHost(hostId, { ...facts, macs })));

  it('matches on every network, wherever its host id was made, and another laptop on none', () => {
    for (const facts of [macOs, windows])
      for (const macs of networks) {
        const hostId = hostBindingOf({ ...facts, macs });
        expect(answers(hostId, facts)).toEqual(new Set([true]));
        expect(answers(hostId, { ...other, cards: [] })).toEqual(new Set([false]));
      }
  });

  it('matches a host id that names no product UUID, as earlier versions made it on Windows', () => {
    expect(answers(hostBindingOf({ ...macOs, macs: [dock] }), windows)).toEqual(new Set([true]));
  });

  it('does not match a copy of its Windows installation, also without a network', () => {
    const copy = { ...windows, productUuid: other.productUuid! };
    for (const macs of [[wifi], []])
      expect(isHost(hostBindingOf({ ...windows, macs: [dock] }), { ...copy, macs })).toBe(false);
  });

  it('does not match by default if its host id names only cards', () => {
    for (const macs of [[wifi], []]) expect(isHost(hostBindingOf({ macs: [dock] }), { ...macOs, macs })).toBe(false);
  });
});

describe('a host id of 0.0.0', () => {
  // Printed by 0.0.0 for the facts above.
  const [machineForm, productForm, macForm] = [
    'machine:f25d063c91a148959edb02fd8959b639',
    'product:816db06b95e01162e748abf804cdb397',
    'mac:d2cb7905f944fb030e908958e00d660d',
  ] as const;

  it('matches the machine that it was made for', () => {
    expect(hostIdOf(machine)).toBe(machineForm);
    for (const id of [machineForm, productForm, macForm]) {
      expect(isHost(id, machine)).toBe(true);
      expect(isHost(id, other)).toBe(false);
    }
  });

  it('does not match every machine without cards if it was made of no card', () => {
    expect(isHost(singleFactId('mac', ''), { machineId: machine.machineId! })).toBe(false);
  });

  it('matches with an unplugged cable, and after a machine id was added', () => {
    expect(isHost(macForm, { ...machine, macs: machine.macs!.slice(1) })).toBe(true);
    expect(isHost(macForm, { macs: machine.macs!, machineId: other.machineId! })).toBe(true);
  });
});

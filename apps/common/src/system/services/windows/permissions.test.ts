import { describe, expect, it } from 'vitest';
import { descriptorOf, originFlaw, type ProgramPart, privacyFlaw, programFlaw, serviceSid } from './permissions.ts';
import { parseSecurity } from './service-host.ts';

const system = 'S-1-5-18';
const administrators = 'S-1-5-32-544';
const users = 'S-1-5-32-545';
const authenticated = 'S-1-5-11';
const installer = 'S-1-5-80-956008885-3418522649-1831038044-1853292631-2271478464';
const ann = 'S-1-5-21-11-22-33-1001';

/** Each entry is `SID MASK FLAGS`, as the host prints it. */
const security = (owner: string, ...entries: readonly string[]) =>
  parseSecurity([`owner ${owner}`, ...entries.map((entry) => `allow ${entry}`), ''].join('\n'));

const fullControl = [`${system} 1f01ff 3`, `${administrators} 1f01ff 3`];

it("derives a service's SID from its name, in any case", () => {
  expect(serviceSid('TrustedInstaller')).toBe(installer);
  expect(serviceSid('lic-Acme')).toBe(serviceSid('LIC-acme'));
});

describe('the descriptors', () => {
  const kinds = ['home', 'directory', 'file', 'public'] as const;
  const own = serviceSid('lic-acme');
  const entriesOf = (kind: (typeof kinds)[number]) =>
    [...descriptorOf('lic-acme', kind).matchAll(/\(A;(\w*);(\w+);;;([\w-]+)\)/g)].map(([, flags = '', mask, sid]) => ({
      flags,
      mask,
      sid,
    }));

  it.each(kinds)('of a %s inherits nothing, and names no other service', (kind) => {
    expect(descriptorOf('lic-acme', kind)).toMatch(/^(O:BA)?D:P(\(A;[^()]+\))+$/);
    expect(descriptorOf('lic-acme', kind).startsWith('O:BA')).toBe(kind !== 'public');
    const others = entriesOf(kind).filter(({ sid }) => sid !== 'SY' && sid !== 'BA' && sid !== own);
    const readable = { home: '0x1200a9', public: 'FR', directory: undefined, file: undefined }[kind];
    expect(others).toEqual(readable === undefined ? [] : [{ flags: '', mask: readable, sid: 'BU' }]);
  });

  it.each(['home', 'directory'] as const)('of a %s make all new files and subdirectories private', (kind) => {
    const inherited = entriesOf(kind).filter(({ flags }) => flags.startsWith('OICI'));
    expect(inherited.map(({ sid, mask }) => [sid, mask])).toEqual(['SY', 'BA', own].map((sid) => [sid, 'FA']));
  });

  it("let a service add to its directory, but not change its ACL or delete another vendor's directory", () => {
    const masks = entriesOf('home').filter(({ sid, flags }) => sid === own && !flags.includes('IO'));
    const [addFileAndDirectory, deleteChildOrItselfOrChangeSecurity] = [0x6, 0xd_0040];
    expect(masks.map(({ mask }) => Number(mask) & (addFileAndDirectory | deleteChildOrItselfOrChangeSecurity))).toEqual(
      [addFileAndDirectory],
    );
  });
});

describe('a program', () => {
  // The default ACLs of Windows.
  const serverDrive = security(
    installer,
    ...fullControl,
    `${users} 1200a9 3`,
    `${users} 4 2`,
    `${users} 2 a`,
    'S-1-3-0 10000000 b',
  );
  const desktopDrive = security(
    installer,
    ...fullControl,
    `${users} 1200a9 3`,
    `${authenticated} e0010000 b`,
    `${authenticated} 4 0`,
  );
  const dataDrive = security(system, ...fullControl, `${authenticated} 1301bf 0`, `${authenticated} e0010000 b`);
  const programFiles = security(
    installer,
    ...[`${installer} 1f01ff 0`, `${installer} 10000000 a`, `${system} 1301bf 0`, `${system} 10000000 b`],
    ...[`${administrators} 1301bf 0`, `${administrators} 10000000 b`, `${users} 1200a9 0`, `${users} a0000000 b`],
    ...['S-1-3-0 10000000 b', 'S-1-15-2-1 1200a9 0', 'S-1-15-2-1 a0000000 b'],
  );
  const installed = security(administrators, `${system} 1f01ff 10`, `${users} 1200a9 10`, 'S-1-15-2-1 1200a9 10');

  it('is safe in Program Files', () => {
    for (const drive of [serverDrive, desktopDrive, dataDrive]) expect(programFlaw(drive, 'drive')).toBeUndefined();
    for (const part of ['ancestor', 'directory'] as const) expect(programFlaw(programFiles, part)).toBeUndefined();
    expect(programFlaw(installed, 'file')).toBeUndefined();
  });

  it('is not safe in Downloads, or if it was moved from there', () => {
    const entries = [...fullControl, `${ann} 1f01ff 13`];
    expect(programFlaw(security(ann, ...entries), 'directory')).toEqual({ kind: 'owner', sid: ann });
    expect(programFlaw(security(system, ...entries), 'ancestor')).toEqual({ kind: 'access', sid: ann });
    expect(programFlaw(security(administrators, ...entries), 'file')).toEqual({ kind: 'access', sid: ann });
  });

  it('is not safe in a new directory of a drive, where users can add a DLL', () => {
    const onServer = security(administrators, ...fullControl, `${users} 4 12`, `${users} 2 12`);
    const onDesktop = security(administrators, ...fullControl, `${authenticated} 1301bf 10`);
    expect(programFlaw(onServer, 'directory')).toEqual({ kind: 'access', sid: users });
    expect(programFlaw(onServer, 'ancestor')).toBeUndefined();
    expect(programFlaw(onDesktop, 'ancestor')).toEqual({ kind: 'access', sid: authenticated });
  });

  it.each<[string, readonly ProgramPart[]]>([
    ['2', ['file', 'directory']],
    ['4', ['file', 'directory']],
    ['40000000', ['file', 'directory']],
    ['40', ['directory', 'ancestor', 'drive']],
    ['10000', ['file', 'directory', 'ancestor']],
    ['40000', ['file', 'directory', 'ancestor', 'drive']],
    ['80000', ['file', 'directory', 'ancestor', 'drive']],
    ['10000000', ['file', 'directory', 'ancestor', 'drive']],
  ])('can be replaced with the right %s on %j', (mask, parts) => {
    const given = security(administrators, `${users} ${mask} 0`);
    const all = ['file', 'directory', 'ancestor', 'drive'] as const;
    expect(all.filter((part) => programFlaw(given, part) !== undefined)).toEqual(parts);
  });

  it("is not safe without an ACL, behind a link, or if a service's account can change it", () => {
    expect(programFlaw(parseSecurity(`owner ${system}\nno-dacl\n`), 'file')).toEqual({
      kind: 'access',
      sid: 'S-1-1-0',
    });
    expect(programFlaw(parseSecurity(`link\nowner ${system}\n`), 'ancestor')).toEqual({ kind: 'link' });
    expect(programFlaw(security(system, `${serviceSid('lic')} 2 0`), 'file')).toMatchObject({ kind: 'access' });
  });
});

it("a service's files must come from administrators or from the service itself", () => {
  for (const owner of [system, administrators, 'S-1-5-21-11-22-33-500', serviceSid('lic-acme')])
    expect(originFlaw(security(owner), 'lic-acme')).toBeUndefined();
  for (const sid of [ann, 'S-1-5-21-11-22-33-1000', 'S-1-5-21-11-22-33-1500', 'S-1-5-19', serviceSid('lic')])
    expect(originFlaw(security(sid), 'lic-acme')).toEqual({ kind: 'owner', sid });
  expect(originFlaw(parseSecurity(''), 'lic')).toMatchObject({ kind: 'owner' });
});

it('a directory is not private if users can read what is created in it', () => {
  const entries = [...fullControl, `${serviceSid('lic')} 1f01ff 3`];
  expect(privacyFlaw(security(administrators, ...entries), 'lic')).toBeUndefined();
  expect(privacyFlaw(security(administrators, ...entries), 'lic-acme')).toMatchObject({ kind: 'access' });
  expect(privacyFlaw(security(administrators, ...entries, `${users} 1 b`), 'lic')).toEqual({
    kind: 'access',
    sid: users,
  });
});

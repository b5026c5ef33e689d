import { ruleText } from '@lic/core/internal';
import { PolicyLookup, parsePolicy } from '@lic/core/internal/policy-text';
import { describe, expect, it } from 'vitest';
import { importLicense } from '../license/import-license.ts';
import { importOptions } from './import-options.ts';

const license = importLicense(`
SERVER lic1 ANY
VENDOR acme
FEATURE cad acme 2.0 permanent 10 BORROW OVERDRAFT=5 SIGN=0
FEATURE cad:eu acme 2.0 permanent 10 SIGN=0
INCREMENT Sim acme 2.0 permanent 10 BORROW OVERDRAFT=5 SIGN=0
PACKAGE office acme 1.0 COMPONENTS="text:1.0:2 \\
  sheet" SIGN=0
INCREMENT office acme 1.0 permanent 10 SIGN=0
PACKAGE studio acme 1.0 COMPONENTS="text sheet" OPTIONS=SUITE SIGN=0
INCREMENT studio acme 1.0 permanent 10 SIGN=0
`);

/** Rules and notes of an options file, in short; a note is its line and keyword. */
function imported(...lines: readonly string[]) {
  const { policy, notes } = importOptions(lines.join('\n'), license)!;
  const { groups, hostGroups, rules } = parsePolicy(policy);
  return {
    groups,
    hostGroups,
    rules: rules.map(ruleText),
    notes: notes.map(({ line, keyword }) => `${line} ${keyword}`),
    whys: notes.map(({ why }) => why).join('\n'),
  };
}

describe('a line', () => {
  it.each<[lines: string[], rules: string[], notes?: string[]]>([
    // Reservations add up; that of a group is one pool.
    [['RESERVE 2 cad USER ann'], ['cad: reserve user ann 2']],
    [['RESERVE 1 cad USER ann', 'RESERVE 1 cad USER ann'], ['cad: reserve user ann 2']],
    [['GROUP g ann bob', 'RESERVE 3 cad GROUP g'], ['cad: reserve group g 3']],
    [['RESERVE 1 cad USER ALL_USERS'], [], ['1 RESERVE']],
    [['RESERVE 0 cad USER ann'], [], ['1 RESERVE']],
    // A limit: the group's total.
    [['GROUP g ann bob', 'MAX 3 cad GROUP g'], ['cad: max group g 3']],
    [['MAX 3 cad USER ann', 'MAX 2 cad USER ann'], ['cad: max user ann 2'], ['2 MAX']],
    [['MAX 0 cad USER ann'], ['cad: exclude user ann'], ['1 MAX']],
    // The first matching line counts.
    [
      ['MAX 3 cad USER ann', 'MAX 1 cad USER ALL_USERS'],
      ['cad: max user ann 3', 'cad: max user * 1'],
    ],
    [['MAX 1 cad USER ALL_USERS', 'MAX 3 cad USER ann'], ['cad: max user * 1'], ['2 MAX']],
    [
      ['GROUP g ann', 'GROUP h bob', 'MAX 4 cad GROUP g', 'MAX 2 cad GROUP ALL_GROUPS'],
      ['cad: max group g 4', 'cad: max group h 2'],
    ],
    [
      ['GROUP g ann bob', 'MAX 1 cad ALL_USERS', 'MAX 2 cad ALL_GROUPS'],
      ['cad: max group g 2', 'cad: max user * 1'],
    ],
    [['MAX 3 cad USER ALL_USERS', 'MAX 1 cad USER ann'], ['cad: max user * 3', 'cad: max user ann 1'], ['2 MAX']],
    // Names for everybody, where FlexNet has none.
    [['EXCLUDE cad USER ALL_USERS'], ['cad: exclude user *'], ['1 EXCLUDE']],
    [['EXCLUDE * USER ann'], ['*: exclude user ann'], ['1 EXCLUDE']],
    [['MAX 2 cad HOST *'], ['cad: max host * 2'], ['1 MAX']],
    // Lost line breaks.
    [
      ['GROUP g ann EXCLUDE cad USER eve', 'MAX 1 cad GROUP g'],
      ['cad: exclude user eve', 'cad: max group g 1'],
      ['1 EXCLUDE'],
    ],
    [['EXCLUDE cad USER annEXCLUDEALL USER eve'], ['cad: exclude user ann', '*: exclude user eve'], ['1 EXCLUDEALL']],
    [['MAX 2 cad ALL_USERS \\ LINGER cad 60'], ['cad: max user * 2', 'cad: linger 60s'], ['1 LINGER']],
    [['GROUP g ANN MAX BOB group a b', 'MAX 1 cad GROUP g'], ['cad: max group g 1']],
    // Types.
    [['EXCLUDE cad HOST node1'], ['cad: exclude host node1']],
    [['EXCLUDE cad HOST 10.1.2.3'], ['cad: exclude address 10.1.2.3']],
    [['EXCLUDE cad DISPLAY ws:0'], ['cad: exclude display ws:0'], ['1 EXCLUDE']],
    [['EXCLUDE cad PROJECT p'], ['cad: exclude project p']],
    [['EXCLUDE cad INTERNET 192.168.1.*'], ['cad: exclude address 192.168.1.0/24']],
    [['EXCLUDE cad INTERNET 10.*.*.*'], ['cad: exclude address 10.0.0.0/8']],
    [['EXCLUDE cad INTERNET 2001:db8:*'], ['cad: exclude address 2001:db8::/32']],
    [['EXCLUDE cad INTERNET *.*.*.*'], ['cad: exclude address 0.0.0.0/0']],
    [['EXCLUDE cad INTERNET 10.*.3.4'], ['cad: exclude address 10.0.0.0/8'], ['1 EXCLUDE']],
    [['EXCLUDE cad INTERNET 10.1.2.0/24'], ['cad: exclude address 10.1.2.0/24']],
    [['EXCLUDE cad INTERNET 10.1.2.3/24'], ['cad: exclude address 10.1.2.0/24']],
    [['EXCLUDE cad INTERNET 10.1.2.0-10.1.3.255'], ['cad: exclude address 10.1.2.0/23']],
    [['EXCLUDE cad INTERNET 10.1.2.3-10.1.2.5'], ['cad: exclude address 10.1.2.0/29'], ['1 EXCLUDE']],
    [['EXCLUDE cad INTERNET 10.1.2.5-10.1.2.3'], [], ['1 EXCLUDE']],
    [['EXCLUDE cad INTERNET 10.1.2.0/33'], [], ['1 EXCLUDE']],
    [['EXCLUDE cad INTERNET somewhere'], [], ['1 EXCLUDE']],
    [['HOST_GROUP h n1', 'EXCLUDE cad HOST_GROUP h'], ['cad: exclude hostGroup h']],
    [['EXCLUDE cad PROJECT an*'], [], ['1 EXCLUDE']],
    [['EXCLUDE cad USER ann;bob', 'GROUP g ann, bob'], ['cad: exclude user ann;bob'], ['1 EXCLUDE', '2 GROUP']],
    [['MAX 2 cad HOST lab*'], ['cad: max host lab* 2'], ['1 MAX']],
    [['EXCLUDE cad TEAM ann'], [], ['1 EXCLUDE']],
    [['EXCLUDE cad GROUP nobody'], [], ['1 EXCLUDE']],
    // Lists: deny beats allow, and the list for all features extends each feature's own.
    [
      ['INCLUDE cad USER ann', 'EXCLUDE cad USER ann'],
      ['cad: exclude user ann', 'cad: include address 0.0.0.0'],
      ['1 INCLUDE'],
    ],
    [
      ['INCLUDE cad USER ann', 'INCLUDEALL USER root'],
      ['cad: include user ann', 'cad: include user root', '*: include user root'],
    ],
    [['INCLUDE cad GROUP nobody'], ['cad: include address 0.0.0.0'], ['1 INCLUDE']],
    [['INCLUDE cad INTERNET 10.*.3.4'], ['cad: include address 0.0.0.0'], ['1 INCLUDE']],
    [['EXCLUDEALL USER eve'], ['*: exclude user eve']],
    // Settings.
    [['LINGER cad 600'], ['cad: linger 600s']],
    [['LINGER cad 0'], [], ['1 LINGER']],
    [
      ['TIMEOUT cad 3600', 'TIMEOUTALL 7200'],
      ['cad: idle 3600s', '*: idle 7200s'],
    ],
    [['TIMEOUT cad 60'], ['cad: idle 900s'], ['1 TIMEOUT']],
    [['BORROW_LOWWATER cad 3'], ['cad: borrow {"keep":3}'], ['1 BORROW_LOWWATER']],
    [
      ['MAX_BORROW_HOURS cad 200', 'MAX_BORROW_HOURS cad 36'],
      ['cad: borrow {"longestMs":129600000}'],
      ['1 MAX_BORROW_HOURS'],
    ],
    [
      ['MAX_BORROW_HOURS cad 99999'],
      ['cad: borrow {"longestMs":31622400000}'],
      ['1 MAX_BORROW_HOURS', '1 MAX_BORROW_HOURS'],
    ],
    [['MAX_OVERDRAFT cad 0'], ['cad: overdraft 0']],
    [['INCLUDE_BORROW cad USER ann'], ['cad: includeBorrow user ann'], []],
    [['INCLUDE_BORROW cad GROUP unknown'], ['cad: excludeBorrow user *'], ['1 INCLUDE_BORROW']],
    [
      ['INCLUDE_BORROW cad USER ann', 'EXCLUDE_BORROW cad USER ann'],
      ['cad: excludeBorrow user ann', 'cad: excludeBorrow user *'],
      ['1 INCLUDE_BORROW'],
    ],
    [['EXCLUDE_BORROW cad USER ann'], ['cad: excludeBorrow user ann'], []],
    // Some licenses of a feature: for all of it, and never more.
    [['EXCLUDE cad:VERSION=2.0 USER ann'], ['cad: exclude user ann'], ['1 EXCLUDE']],
    [
      ['EXCLUDE cad:eu USER ann', 'EXCLUDE "cad:eu SN=1" USER bob'],
      ['cad_eu: exclude user ann', 'cad_eu: exclude user bob'],
      ['1 EXCLUDE', '2 EXCLUDE', '2 EXCLUDE'],
    ],
    [['EXCLUDE "cad VENDOR_STRING=a b" USER ann'], ['cad: exclude user ann'], ['1 EXCLUDE']],
    [['EXCLUDE cad:asset_info="a b" USER ann'], ['cad: exclude user ann'], ['1 EXCLUDE']],
    [['TIMEOUT cad:SN=1 1800', 'TIMEOUT cad:SN=2 3600'], ['cad: idle 1800s'], ['1 TIMEOUT', '2 TIMEOUT']],
    // Packages, and names as the license spells them.
    [['RESERVE 1 office USER ann'], ['text: reserve user ann 1', 'sheet: reserve user ann 1']],
    [['RESERVE 1 studio USER ann'], ['studio: reserve user ann 1']],
    [['exclude SIM user ann'], ['Sim: exclude user ann']],
    [['EXCLUDE other USER ann'], [], ['1 EXCLUDE']],
    // Writing.
    [['# EXCLUDE cad USER ann \\', 'EXCLUDE cad \\', '  USER bob # not ann'], ['cad: exclude user bob']],
    [['EXCLUDE cad USER "ann lee"'], ['cad: exclude user ann lee']],
    [['EXCLUDE cad USER "ann'], [], ['1 EXCLUDE']],
    [['EXCLUDE cad USER ann bob'], ['cad: exclude user ann'], ['1 EXCLUDE']],
    [['EXCLUDE cad', 'MAX many cad USER ann', 'WHATEVER 1'], [], ['1 EXCLUDE', '2 MAX', '3 WHATEVER']],
  ])('%j', (lines, rules, notes = []) => {
    const { rules: found, notes: noted } = imported(...lines);
    expect([...found].sort()).toEqual([...rules].sort());
    expect(noted).toEqual(notes);
  });

  it.each([
    'REPORTLOG +/var/log/acme.rl',
    'NOLOG QUEUED',
    'DEBUGLOG +C:\\logs\\acme.log AUTO_ROLLOVER 10',
    'AUTOMATIC_REREAD OFF',
    'FQDN_MATCHING EXACT',
    'DAEMON_SELECT_TIMEOUT 5',
    'MAX_CONNECTIONS 100',
    'ACTIVATION_LOWWATER e1 3',
    'ACTIVATION_EXPIRY_DAYS e1 30',
    'INCLUDE_ENTITLEMENT e1 USER ann',
    'EXCLUDE_ENTITLEMENT e1 USER ann',
    'INCLUDEALL_ENTITLEMENT USER ann',
    'EXCLUDEALL_ENTITLEMENT USER ann',
  ])('%s is omitted, and says why', (line) => {
    expect(imported('', line)).toMatchObject({ rules: [], notes: [`2 ${line.split(' ')[0]}`] });
    expect(imported(line).whys).toMatch(/^omitted: .{20}/);
  });
});

describe('groups', () => {
  it('add up, are defined anywhere, and their names differ by case', () => {
    const found = imported('EXCLUDE cad GROUP g', 'GROUP g ann Bob', 'GROUP G carl', 'USER_GROUP g dora ann');
    expect(found).toMatchObject({ groups: { g: ['ann', 'Bob', 'dora'], G: ['carl'] }, notes: [] });
  });

  it.each([
    [['GROUP g Bob', 'EXCLUDE cad GROUP g'], false],
    [['GROUP g Bob', 'EXCLUDE cad GROUP g', 'MAX 1 cad USER bob'], true],
    [['GROUPCASEINSENSITIVE OFF', 'EXCLUDE cad USER bob'], true],
  ])('keep the case of user names only if the file depends on it: %j', (lines, keepsCase) => {
    const { policy } = importOptions(lines.join('\n'), license)!;
    expect(policy.includes('ignoreCase: false')).toBe(keepsCase);
  });

  it('produce a case-insensitive policy if the options file ignores case', () => {
    const lines = ['GROUPCASEINSENSITIVE ON', 'GROUP g Bob', 'EXCLUDE cad GROUP g', 'MAX 1 cad USER BOB'];
    const { policy, notes } = importOptions(lines.join('\n'), license)!;
    expect(parsePolicy(policy)).toMatchObject({
      ignoreCase: true,
      groups: { g: ['Bob'] },
      rules: [{ kind: 'exclude' }],
    });
    expect(notes.map(({ line }) => line)).toEqual([1, 4]);
  });

  it('of hosts may name addresses, which get rules of their own', () => {
    const hosts = 'HOST_GROUP h n1 10.1.*';
    expect(imported(hosts, 'EXCLUDE cad HOST_GROUP h')).toMatchObject({
      hostGroups: { h: ['n1'] },
      rules: ['cad: exclude hostGroup h', 'cad: exclude address 10.1.0.0/16'],
      notes: ['1 HOST_GROUP'],
    });
    expect(imported(hosts, 'RESERVE 2 cad HOST_GROUP h')).toMatchObject({
      rules: ['cad: reserve hostGroup h 1', 'cad: reserve address 10.1.0.0/16 1'],
      notes: ['1 HOST_GROUP', '2 RESERVE'],
    });
  });

  it.each([
    ['10.1.2.6 10.1.2.7', ['10.1.2.6/31 3'], /separate rules[^\n]*$/],
    ['10.1.2.* 10.9.*', ['10.1.2.0/24 2', '10.9.0.0/16 1'], /divided: 2 for "10.1.2.0\/24", 1 for "10.9.0.0\/16"/],
    ['10.1.2.1 10.1.2.3 10.1.2.5 10.1.2.9', ['10.1.2.0/28 3'], /also includes other addresses/],
    ['10.1.0.1 10.2.0.1 10.3.0.1 ::1', ['10.1.0.1 1', '10.2.0.1 1', '10.3.0.1 1'], /None is reserved for "::1"/],
  ])('of the addresses %s get as many reserved seats as before', (members, rules, why) => {
    expect(imported(`HOST_GROUP h ${members}`, 'RESERVE 3 cad HOST_GROUP h')).toMatchObject({
      rules: rules.map((rule) => `cad: reserve address ${rule}`),
      whys: expect.stringMatching(why),
    });
  });

  it('get a note if none of their members can be expressed', () => {
    expect(imported('GROUP g', 'GROUP * ann', `GROUP h ${'x'.repeat(200)}`)).toMatchObject({
      groups: {},
      notes: ['1 GROUP', '2 GROUP', '3 GROUP'],
    });
  });
});

it.each([
  ['curly quotes', 'INCLUDE “cad:VERSION=2.0” USER ann'],
  ['a word right behind a quote', 'INCLUDE "cad:VERSION=2.0"USER ann'],
  ['doubled line ends', 'INCLUDE cad:VERSION=2.0 \\\r\r\nUSER ann'],
])('reads lines with %s', (_, line) => {
  expect(imported(line)).toMatchObject({ rules: ['cad: include user ann'], notes: ['1 INCLUDE'] });
});

describe('a line for some seats of a feature', () => {
  const twoKinds = importLicense(`
INCREMENT fem acme 1.0 permanent 30 SIGN=0A
INCREMENT fem acme 1.0 31-dec-2030 4 USER_BASED asset_info=lab SIGN="0B 0C"
`);
  const convert = (...lines: readonly string[]) => {
    const { policy, notes } = importOptions([...lines, 'GROUP lab ida jon'].join('\n'), twoKinds)!;
    const { rules, groups } = parsePolicy(policy);
    return { groups, rules: rules.map(ruleText), whys: notes.map(({ why }) => why).join('\n') };
  };
  const named = 'INCLUDE fem:asset_info=lab GROUP lab';

  it.each(['fem:asset_info=lab', 'fem:SIGN=0b0c', '"fem EXPDATE=31-dec-2030 VERSION=1.00"'])(
    'reserves the seats of %s, and leaves the others open',
    (feature) =>
      expect(convert(`INCLUDE ${feature} GROUP lab`)).toMatchObject({
        rules: ['fem: reserve group lab 4'],
        whys: expect.stringMatching(/^becomes a reservation of 4 seats.* 30 open seats[^\n]*$/),
      }),
  );

  it.each<[lines: string[], rules: string[], why: RegExp]>([
    [[named, 'RESERVE 4 fem:asset_info=lab GROUP lab'], ['fem: reserve group lab 4'], /reservation of 4/],
    [[named, 'INCLUDE fem:SIGN=0A USER kim'], ['fem: include group lab', 'fem: include user kim'], /all 34 seats/],
    [[named, 'INCLUDE fem USER kim'], ['fem: include user kim', 'fem: include group lab'], /not only 4 seats/],
    [['INCLUDE fem:SIGN=FF USER kim'], [], /FlexNet ignores this line.*who may use the 4 named seats/s],
    [['INCLUDE fem:COLOR=red USER kim'], ['fem: include user kim'], /also denied any other seats/],
    [['EXCLUDE fem:asset_info=lab USER kim'], ['fem: exclude user kim'], /also applies to the 30 other seats/],
  ])('%j', (lines, rules, why) => {
    expect(convert(...lines)).toMatchObject({ rules, whys: expect.stringMatching(why) });
  });

  it('shares the seats among the users of all its lines', () => {
    expect(convert(named, 'INCLUDE fem:asset_info=lab USER kim')).toMatchObject({
      groups: { 'line-1': ['ida', 'jon', 'kim'] },
      rules: ['fem: reserve group line-1 4'],
    });
  });

  it('says without a license that it may close seats', () => {
    expect(importOptions(named)?.notes.map(({ why }) => why)).toContainEqual(
      expect.stringMatching(/denied any other seats.*--license/),
    );
  });
});

it('notes reservations that work together differently than in FlexNet', () => {
  expect(imported('RESERVE 8 cad USER ann', 'RESERVE 8 cad USER bob').whys).toMatch(/^only 7 seats.*served first/);
  for (const other of ['GROUP g', 'HOST n1'])
    expect(imported('RESERVE 1 cad USER ann', `RESERVE 1 cad ${other}`, 'GROUP g ann bob').whys).toContain(
      'both reservations',
    );
});

it.each([
  [45_000, (at: number) => `GROUP staff ${'u'.repeat(110)}${at}`, /has \d+ characters, but at most 5000000/],
  [1001, (at: number) => `EXCLUDE cad USER u${at}*`, /1000/],
])('says that the converted policy exceeds a limit, with %i lines', (length, lineAt, limit) => {
  const convert = () => importOptions(Array.from({ length }, (_, at) => lineAt(at)).join('\n'));
  let message = '';
  try {
    convert();
  } catch (error) {
    message = String(error instanceof Error && error.message);
  }
  expect(message).toMatch(/^The policy converted from this options file /);
  expect(message).toMatch(limit);
  expect(message).not.toMatch(/line \d|the file has/);
});

it('says which limit applies in place of one that a policy refuses', () => {
  const lines = ['GROUP g ann bob', 'MAX 2 cad GROUP g', 'MAX 3 cad USER ann'];
  expect(imported(...lines, 'MAX 2 cad USER ALL_USERS').whys).toContain('The limit of line 4 now applies instead.');
  expect(imported(...lines, 'MAX 1 cad USER ALL_USERS').rules).toContain('cad: max user ann 3');
});

it('says once that packages are not known without a license', () => {
  const found = importOptions('EXCLUDE office USER ann\nEXCLUDE cad USER ann')!;
  expect(found.notes).toEqual([{ line: 1, keyword: 'EXCLUDE', why: expect.stringContaining('--license FILE') }]);
});

it('accepts an empty options file, and refuses a file of another kind', () => {
  expect(importOptions('# nothing yet\n')).toMatchObject({ notes: [] });
  expect(importOptions('SERVER lic1 ANY 27000\nVENDOR acme\n')).toBeUndefined();
  expect(importOptions('EXCLUDE cad user eve\nEXCLUDEALL_ROAM user ann\n')).toBeUndefined();
  expect(importOptions('What we do:\ninclude all users\nand so on\n')).toBeUndefined();
  expect(importOptions('what is this\nor this\nor this\nNOLOG IN\n')?.notes).toHaveLength(4);
});

it.each(['EXCLUDE cad HOST lab*', 'EXCLUDEALL USER *n?', 'HOST_GROUP g pc1 l?b*\nEXCLUDE cad HOST_GROUP g'])(
  'carries over the wildcards of %j',
  (text) => {
    const { policy, notes } = importOptions(text, license)!;
    const ruleFor = (user: string, host: string) =>
      new PolicyLookup(parsePolicy(policy)).ruleBehind('EXCLUDED', 'cad', { user, host })?.kind;
    expect([notes, ruleFor('ann', 'lab1'), ruleFor('bob', 'pc2')]).toEqual([[], 'exclude', undefined]);
  },
);

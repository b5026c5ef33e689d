import { expect, it, vi } from 'vitest';
import { UserGroups } from '../../policy/user-groups.ts';
import { DirectoryGroups } from './directory-groups.ts';

it('asks only the groups that have the user or are unread, and finds the same as without the index', () => {
  const directory = new DirectoryGroups();
  const links = Array.from({ length: 50 }, (_, at) => [`g${at}`, `d${at}`] as const);
  const document = { groups: {}, hostGroups: {}, rules: [], directoryGroups: Object.fromEntries(links) };
  const asked: string[] = [];
  const lookup = (group: string) => {
    asked.push(group);
    return directory.lookup(group);
  };
  const indexed = new UserGroups(document, lookup, undefined, undefined, directory);
  const askedForAnn = (): readonly string[] => {
    expect(indexed.explain('Ann')).toEqual(new UserGroups(document, directory.lookup).explain('Ann'));
    return asked.splice(0);
  };
  expect(askedForAnn()).toHaveLength(50);
  for (const [, group] of links.slice(1)) directory.setRead(group, true);
  for (const group of ['d30', 'd7', 'd7']) directory.setMember(group, 'ann', { user: 'ann' });
  expect(askedForAnn()).toEqual(['d0', 'd7', 'd30']);
  directory.setMember('d7', 'ann', undefined);
  directory.setRead('d9', false);
  directory.delete('d30');
  expect(askedForAnn()).toEqual(['d0', 'd9', 'd30']);
  expect(directory.groupsWith('ann')).toEqual([]);
});

it('lists each group of a member once, until the member leaves it', () => {
  const directory = new DirectoryGroups();
  for (const group of ['design', 'design', 'sales']) directory.setMember(group, 'ann', { user: 'ann' });
  expect(directory.groupsWith('ann')).toEqual(['design', 'sales']);
  directory.setMember('design', 'ann', undefined);
  expect(directory.groupsWith('ann')).toEqual(['sales']);
});

it('asks a group again once it is deleted, since its members are then unknown', () => {
  const directory = new DirectoryGroups();
  const document = { groups: {}, hostGroups: {}, rules: [], directoryGroups: { design: 'Design' } };
  const lookup = vi.fn(directory.lookup);
  const groups = new UserGroups(document, lookup, undefined, undefined, directory);
  directory.setRead('Design', true);
  groups.explain('ann');
  expect(lookup).not.toHaveBeenCalled();
  directory.delete('Design');
  groups.explain('ann');
  expect(lookup).toHaveBeenCalledWith('Design');
});

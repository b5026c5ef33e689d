import { type Limit, limitTable } from './limit-table.ts';

type Values<Group> = { readonly [Name in keyof Group]: Group[Name] extends Limit ? Group[Name][0] : never };
type Limits = { readonly [Group in keyof typeof limitTable]: Values<(typeof limitTable)[Group]> };

function valuesOf(group: Readonly<Record<string, Limit>>): object {
  return Object.fromEntries(Object.entries(group).map(([name, [value]]) => [name, value]));
}

/** The value of each limit in `limit-table.ts`, which also says what the limit is for. */
export const limits = Object.fromEntries(
  Object.entries(limitTable).map(([name, group]) => [name, valuesOf(group)]),
) as Limits;

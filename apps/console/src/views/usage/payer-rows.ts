import type { Usage } from '@lic/http-api';
import { sumOf } from '../../text/numbers.ts';
import { unitOf } from './wording.ts';

/** A payer's use of something that is bought: a feature, or the suite or the tokens that serve several. */
export interface Item {
  readonly feature: string;
  readonly unit: string;
  readonly grants: number;
  readonly seatMs: number;
  readonly units: number;
  /** Of everybody's use, from 0 to 1. */
  readonly share: number;
  /** Undefined without a price. */
  readonly cents: number | undefined;
}

/** A group or a project. */
export interface Payer {
  readonly name: string;
  readonly cents: number | undefined;
  readonly items: readonly Item[];
}

type Use = Omit<Usage['projects'][number], 'project'> & { readonly name: string };
type Facts = Pick<Usage, 'features' | 'groups' | 'projects' | 'costs'>;

/** Joins use and costs, the most expensive first. Seats, tokens and units are never added up across features. */
export function payersOf({ features, groups, projects, costs }: Facts, by: 'groups' | 'projects'): Payer[] {
  const uses: readonly Use[] =
    by === 'groups'
      ? groups.map((row) => ({ ...row, name: row.group }))
      : projects.map((row) => ({ ...row, name: row.project }));
  const boughtOf = ({ feature, pool }: { readonly feature: string; readonly pool?: string }) => pool ?? feature;
  const amountOf = (rows: readonly Use[]) => sumOf(rows, ({ seatMs, units }) => units || seatMs);
  const wholes = new Map([...Map.groupBy(uses, boughtOf)].map(([feature, rows]) => [feature, amountOf(rows)]));
  const units = new Map(features.map((row) => [row.feature, unitOf(row)]));
  const usesByPayer = Map.groupBy(uses, ({ name }) => name);
  const bills = new Map(costs?.[by].map((bill) => [bill.name, bill]));

  const payerOf = (name: string): Payer => {
    const used = Map.groupBy(usesByPayer.get(name) ?? [], boughtOf);
    const billed = Map.groupBy(bills.get(name)?.features ?? [], boughtOf);
    const items = [...new Set([...used.keys(), ...billed.keys()])].map((feature): Item => {
      const [rows = [], bill] = [used.get(feature), billed.get(feature)];
      return {
        feature,
        unit: units.get(feature) ?? 'seat',
        grants: sumOf(rows, ({ grants }) => grants),
        seatMs: sumOf(rows, ({ seatMs }) => seatMs),
        units: sumOf(rows, ({ units = 0 }) => units),
        share: amountOf(rows) / (wholes.get(feature) || 1),
        cents: bill && sumOf(bill, ({ cents }) => cents),
      };
    });
    items.sort((a, b) => byCost(a, b) || b.grants - a.grants);
    return { name, cents: costs && (bills.get(name)?.cents ?? 0), items };
  };
  return [...new Set([...usesByPayer.keys(), ...bills.keys()])].map(payerOf).sort(byCost);
}

const byCost = (a: Pick<Item, 'cents'>, b: Pick<Item, 'cents'>): number => (b.cents ?? 0) - (a.cents ?? 0);

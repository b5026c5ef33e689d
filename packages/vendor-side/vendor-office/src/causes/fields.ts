/** The page's label for each field of an order that it has. Its forms and its messages use the same ones. */
export const fieldLabels = {
  customer: 'Customer',
  licensee: 'Licensee',
  email: 'E-mail address',
  for: 'Term',
  renew: 'Renew for',
  hosted: 'Hosted seats',
  machines: 'Desktops',
  addMachines: 'Desktops to add',
  reduceMachines: 'Desktops to remove',
  products: 'Quantities',
  add: 'Quantities',
  reduce: 'Quantities',
  reference: 'Reference',
  note: 'Note',
  start: 'Start',
  maintenance: 'Maintenance',
  seats: 'Seats',
  edition: 'Edition',
  termsOf: 'Terms of',
} as const;

type Field = keyof typeof fieldLabels;

/** A field of the page, as a message names it. */
export function field(name: Field): string {
  return `“${fieldLabels[name]}”`;
}

/** The command's option for a field of an order. */
export function optionOf(name: string): string {
  return `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

/** The advice to decide between some values of a field. */
export function choice(name: Field, values: readonly string[]): { command: string; page: string } {
  return {
    command: `Specify one of these options: ${values.map((value) => `${optionOf(name)} ${value}`).join(' or ')}.`,
    page: `In the ${field(name)} field, enter ${values.join(' or ')}.`,
  };
}

/** A value that a schema has refused. */
export interface FieldProblem {
  /** The field, and the steps into its value. */
  readonly path: readonly string[];
  /** What was expected, and what was found. */
  readonly problem: string;
  /** The problem after its path, as all commands print one. */
  readonly line: string;
}

/** A problem with the label of its field, if the page has that field. */
export function labelled({ path, problem, line }: FieldProblem): string {
  const [name, ...items] = path;
  const label = Object.entries(fieldLabels).find(([one]) => one === name)?.[1];
  return label === undefined ? line : `${[label, ...items].join(', ')}: ${problem}`;
}

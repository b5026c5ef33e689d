/** A made-up user. */
export interface Person {
  readonly user: string;
  readonly host: string;
  /** The person's group of the policy today. */
  readonly group: string;
  readonly projects: readonly string[];
}

const firstNames =
  `ana ben carla dev elif farid greta hiro ines jonas kira luis mei noor oskar priya quinn rosa sven tara
  umar vera wei ximena yuki zoe aldo bea chen dara emil fay gus hana ivo jade`.split(/\s+/);
const lastNames = `adler bianchi costa diaz eriksen fischer gupta haddad ito jansen kowalski larsen moreau novak okafor
  petrov`.split(/\s+/);

const projectsByGroup: Readonly<Record<string, readonly string[]>> = {
  design: ['atlas', 'borealis', 'comet'],
  structures: ['atlas', 'borealis', 'certification'],
  fluids: ['borealis', 'turbine'],
  electronics: ['comet', 'atlas'],
  software: ['comet', 'release'],
  contractors: ['atlas'],
};

export const groupNames = Object.keys(projectsByGroup);

/** People are assigned to these groups in turn. */
const groupCycle = ['design', 'structures', 'design', 'fluids', 'electronics', 'software', 'structures'];

/**
 * The users of a site, at most 612. The first 36 are known by their first names, and are the same at every size, so
 * that tests can name them.
 */
export function demoPeople(count: number): readonly Person[] {
  return Array.from({ length: count }, (_, index) => {
    const firstName = firstNames[index % firstNames.length]!;
    const round = Math.floor(index / firstNames.length);
    const user = round === 0 ? firstName : `${firstName}.${lastNames[(round + index) % lastNames.length]}`;
    const isContractor = user === 'gus' || user === 'ivo' || index % 40 === 39;
    const group = isContractor ? 'contractors' : groupCycle[index % groupCycle.length]!;
    const host = round > 0 && index % 3 === 0 ? `${group}-ws-${101 + index}.example.com` : `ws-${101 + index}`;
    return { user, host, group, projects: projectsByGroup[group]! };
  });
}

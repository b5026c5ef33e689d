import type { SeededRandom } from '@lic/testkit';

/** The ids of the machine's users. `stranger` is not in the user database, like the user of a container. */
export const userIds = { root: 0, ann: 1001, bob: 1002, jörg: 1003, stranger: 1004 } as const;

/** A user of the machine. */
export type User = keyof typeof userIds;

/** The users who have an entry in the user database, and a home. */
export const accounts: readonly User[] = ['root', 'ann', 'bob', 'jörg'];

/** How a process starts. */
export interface Login {
  readonly user: User;
  readonly umask: string;
  readonly variables: Readonly<Record<string, string | undefined>>;
}

/** An ordinary login, with these changes to its variables. */
export function login(user: User, variables: Login['variables'] = {}, umask = '027'): Login {
  return { user, umask, variables: { HOME: `/home/${user}`, LANG: 'C.UTF-8', ...variables } };
}

/** What `~` stands for. */
export const homeOf = ({ user, variables }: Login): string => variables['HOME'] || `/home/${user}`;

/** The directory of the user's settings. */
export const configOf = (one: Login): string => one.variables['XDG_CONFIG_HOME'] || `${homeOf(one)}/.config`;

/** A login whose user can read its home. */
export function randomLogin({ pick, chance }: SeededRandom): Login {
  const user = pick(accounts);
  const isSudo = user === 'root' && chance(0.7);
  const home = isSudo ? '/home/ann' : `/home/${user}`;
  const variables = {
    HOME: isSudo ? home : pick([home, home, home, '', undefined]),
    XDG_CONFIG_HOME: pick([undefined, undefined, '', `${home}/my settings`]),
    XDG_STATE_HOME: pick([undefined, undefined, '', `${home}/my state`]),
    LANG: pick(['C.UTF-8', 'C.UTF-8', 'C', 'de_XX.UTF-8', '', undefined]),
    TZ: pick([undefined, 'Pacific/Auckland', 'America/Los_Angeles']),
    USER: pick([user, 'ann', '', undefined]),
    LOGNAME: pick([user, 'bob', '', undefined]),
  };
  return login(user, variables, pick(['022', '002', '027', '077']));
}

/** A login that may have no home of its own, as in a container or after `su -m`. */
export function anyRandomLogin(random: SeededRandom): Login {
  const ordinary = randomLogin(random);
  if (random.chance(0.7)) return ordinary;
  const home = { HOME: random.pick(['/', '/home/ann']), XDG_CONFIG_HOME: undefined, XDG_STATE_HOME: undefined };
  return login(random.pick(['bob', 'stranger']), { ...ordinary.variables, ...home }, ordinary.umask);
}

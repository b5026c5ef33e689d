import type { PolicyDocument } from '../../../policy/document.ts';
import type { MembersCommand } from '../../commands/commands.ts';

/** The model's directory groups. It keeps the commands, and searches them for the last one about a user. */
export class ModelDirectory {
  #commands: readonly MembersCommand[] = [];

  change(command: MembersCommand): void {
    this.#commands = [...this.#commands, command];
  }

  /** Forgets the groups that a new policy does not name. */
  keepFor({ directoryGroups = {} }: PolicyDocument): void {
    this.#commands = this.#commands.filter(({ group }) => Object.values(directoryGroups).includes(group));
  }

  /** Only exclusions apply to a disabled account, and to everybody while the group's members are unknown. */
  rulesFor(group: string, user: string): 'all' | 'exclusions' | 'none' {
    const commands = this.#commands.filter((one) => one.group === group);
    const deciding = commands.findLast(({ isLast, isUnread }) => isLast === true || isUnread === true);
    if (deciding === undefined || deciding.isUnread === true) return 'exclusions';
    const isUser = (name: string) => name.toLowerCase() === user.toLowerCase();
    for (const { set, remove } of commands.reverse()) {
      const member = set.filter((one) => isUser(one.user)).at(-1);
      if (member !== undefined) return member.isDisabled === true ? 'exclusions' : 'all';
      if (remove.some(isUser)) break;
    }
    return 'none';
  }
}

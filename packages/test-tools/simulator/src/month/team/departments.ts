import type { AdminRequest } from '@lic/protocol';
import type { Department } from '../model/knowledge.ts';
import { feature } from '../world/vendor.ts';

/** Deals the computers out to departments with these reserved seats. Some computers stay outside. */
export function formDepartments(computers: readonly string[], reservations: readonly number[]): Department[] {
  return reservations.map((reserved, at) => ({
    name: `department${at + 1}`,
    computers: computers.filter((_, position) => position % (reservations.length + 1) === at),
    reserved,
  }));
}

/** The rules name hosts, because a personal key changes the name of its user. */
export function policyRequestOf(departments: readonly Department[]): AdminRequest {
  const hostGroups = Object.fromEntries(departments.map(({ name, computers }) => [name, computers]));
  const reserve = departments.map(({ name, reserved }) => ({ hostGroup: name, count: reserved }));
  return { verb: 'policyApply', text: JSON.stringify({ policy: 1, hostGroups, features: { [feature]: { reserve } } }) };
}

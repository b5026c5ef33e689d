/** The fields that a license can share seats by, in their order in a holder's key. */
export const sharingFields = ['user', 'host', 'display', 'key'] as const;
export type SharingField = (typeof sharingFields)[number];

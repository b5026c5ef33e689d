import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { RivalSightings } from './rival-sightings.ts';

it('places a peer where it was seen last: in this instance, or in another', () => {
  const sightings = new RivalSightings(createVirtualWorld({ seed: 1 }).runtime('ash'));
  const place = () => sightings.last('cedar')?.instance;
  expect(place()).toBeUndefined();
  sightings.note('cedar', 'other', 'none');
  sightings.noteLink('cedar');
  expect(place()).toBeUndefined();
  sightings.note('cedar', 'other', 'none');
  expect(place()).toBe('other');
});

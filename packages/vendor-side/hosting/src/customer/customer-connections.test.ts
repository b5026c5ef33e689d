import type { Connection } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, vi } from 'vitest';
import { TestClient } from './customer.test.fixture.ts';
import { CustomerConnections, endedKeyLimits } from './customer-connections.ts';

/** A customer with one session, whose room has only the administrators' spare connections left. */
function fullCustomer() {
  const runtime = createVirtualWorld({ seed: 1 }).runtime('process');
  const room = {
    admitsConnection: (purpose: string) => purpose === 'administration',
    connected: vi.fn(),
    disconnected() {},
  };
  const isValid = (key: string): boolean => key === 'valid';
  const connections = new CustomerConnections({ runtime, room, isValid, sessions: () => 1, onChange() {} });
  const closed: string[] = [];
  const connect = (key: string): void => {
    const connection: Connection = {
      ...new TestClient(runtime, key, 1).connection,
      close: () => void closed.push(key),
    };
    connections.add(connection, key);
  };
  return { room, connections, closed, connect };
}

it("gives a personal key none of the administrators' spare connections", () => {
  const { connections } = fullCustomer();
  expect(connections.hasRoomFor('administration', undefined)).toBe(true);
  expect(connections.hasRoomFor('administration', 'valid')).toBe(false);
});

it('lets the flood of an ended key take no room, and displace only itself', () => {
  const { room, connections, closed, connect } = fullCustomer();
  expect(connections.hasRoomFor('seats', 'removed')).toBe(true);
  connect('expired');
  for (let count = 0; count < endedKeyLimits.connectionsMax + 1; count++) connect('removed');
  connect('expired');
  expect(closed).toEqual(['removed', 'removed']);
  expect(room.connected).not.toHaveBeenCalled();
});

import { expect, it } from 'vitest';
import { checkInput } from '../input/check-input.ts';
import { asStored } from './shop-files.ts';
import { shopOrderSchema } from './shop-order.ts';

const check = (order: object) => checkInput(shopOrderSchema, order, { code: 'REQUEST_INVALID', subject: 'The order' });

const required: Readonly<Record<string, unknown>> = {
  ...{ customer: 'acme', reference: 'r', of: 's', products: { studio: 1 }, for: '1y' },
  ...{ from: '2027-01-01', until: '2027-12-31', at: '2027-01-01T10:00:00Z' },
};

it.each(shopOrderSchema.options.map(({ shape }) => [shape.type.value, shape] as const))(
  'null counts as absent in each optional field of the order %s',
  (type, shape) => {
    const fields = Object.entries(shape).filter(([name]) => name !== 'type');
    const isOptional = ([, schema]: (typeof fields)[number]): boolean => schema.safeParse(undefined).success;
    const order = {
      type,
      ...Object.fromEntries(fields.filter((one) => !isOptional(one)).map(([name]) => [name, required[name]])),
    };
    const nulls = Object.fromEntries(fields.filter(isOptional).map(([name]) => [name, null]));
    expect(asStored(check({ ...order, ...nulls }))).toEqual(order);
    expect(() => check({ ...order, customer: null })).toThrow('got null');
  },
);

it.each([
  [{ type: 'add-on' }, 'got "add-on"'],
  [{}, 'got nothing'],
])('quotes the wrong type of %j', (order, text) => {
  expect(() => check(order)).toThrow(new RegExp(`type: expected one of "sale", .*, ${text}$`));
});

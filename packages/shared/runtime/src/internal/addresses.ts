// The syntax of server addresses, for lic's own packages. It may change in any version.
export { isLoopback, isLoopbackUrl } from '../addresses/loopback.ts';
export { metricsRefusal } from '../addresses/metrics-readers.ts';
export { schemeOf, withoutScheme } from '../addresses/scheme.ts';

// What the tests of other packages use. It is not published.

// The client loads these modules on demand. Virtual time would not wait for that.
import '../node/activation/activations.ts';
import '../node/activation/post.ts';
import '../node/order/source-order.ts';

export { serviceDialers } from '../node/activation/service-dialers.ts';

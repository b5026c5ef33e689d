#include "state/seat_state.h"

bool seat_wants_retake(const lic_seat *seat) {
  if (!seat->retakes) return false;
  // An expired local seat keeps `retakes` only if it is that of an expired activation.
  return holding_ended_by_accident(seat->holding) ||
         (seat->local != NULL && text_equal(seat->holding->end_reason, "expired"));
}

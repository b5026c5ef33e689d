namespace Lic;

/// <summary>
/// The seat was lost or has ended: <c>SEAT_LOST</c> from <see cref="Seat.ThrowIfLost"/>, or <c>GRANT_ENDED</c> from a
/// checkout. Its <see cref="LicenseException.Reason"/> is <c>lost</c>, or why the seat has ended.
/// </summary>
public sealed class SeatLostException : LicenseException
{
    /// <inheritdoc/>
    public SeatLostException() { }

    /// <inheritdoc/>
    public SeatLostException(string message) : base(message) { }

    /// <inheritdoc/>
    public SeatLostException(string message, Exception innerException) : base(message, innerException) { }
}

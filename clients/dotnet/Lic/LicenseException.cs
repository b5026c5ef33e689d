namespace Lic;

/// <summary>The kind of a failure. Later versions of the library may add kinds.</summary>
public enum LicenseErrorKind
{
    /// <summary>No failure of the library.</summary>
    None,
    /// <summary>The license or the policy does not allow it.</summary>
    Denied,
    /// <summary>No server in control answered in time, and a retry can help.</summary>
    Unavailable,
    /// <summary>No license of the vendor vouches for the server or the borrow.</summary>
    NotTrusted,
    /// <summary>A mistake in the program or its settings.</summary>
    Invalid,
    /// <summary>The client was disposed of during the call.</summary>
    Cancelled,
    /// <summary>Any other failure.</summary>
    Failed,
    /// <summary>The seat is not held: see <see cref="Seat.ThrowIfLost"/>.</summary>
    SeatLost,
}

/// <summary>A denial, or another failure of a call. Its message is one line for people.</summary>
public class LicenseException : Exception
{
    /// <inheritdoc/>
    public LicenseException() { }

    /// <inheritdoc/>
    public LicenseException(string message) : base(message) { }

    /// <inheritdoc/>
    public LicenseException(string message, Exception innerException) : base(message, innerException) { }

    /// <summary>The kind of the failure.</summary>
    public LicenseErrorKind Kind { get; init; }

    /// <summary>A stable name, such as <c>NO_SEATS</c>.</summary>
    public string Code { get; init; } = "";

    /// <summary>The failed check of <c>NOT_COVERED</c>, the code of a refusal, or an invalid argument.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The facts of a denial as a JSON object, or empty.</summary>
    public string Details { get; init; } = "";
}

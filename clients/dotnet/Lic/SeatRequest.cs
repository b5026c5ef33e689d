namespace Lic;

/// <summary>What a checkout, a consumption or a borrow asks for.</summary>
/// <param name="Feature">The name of the feature.</param>
/// <param name="Count">How many seats or units.</param>
public sealed record SeatRequest(string Feature, int Count = 1)
{
    /// <summary>If set, as many as are free between this number and <see cref="Count"/>.</summary>
    public int? CountMin { get; init; }

    /// <summary>The lowest acceptable version, such as <c>12.0</c>. Default: any.</summary>
    public string? Version { get; init; }

    /// <summary>The release date of the product, for licenses that cover releases until a date.</summary>
#if NET
    public DateOnly? ReleasedAt { get; init; }
#else
    public DateTime? ReleasedAt { get; init; }
#endif

    /// <summary>How long a checkout waits in the queue, at most a day. Default: it is denied immediately.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>Fails as soon as every address has failed, instead of trying until the timeout.</summary>
    public bool FailFast { get; init; }

    /// <summary>A value by which the license may share seats.</summary>
    public string? Display { get; init; }

    /// <summary>A value by which the license may share seats.</summary>
    public string? ShareKey { get; init; }

    /// <summary>
    /// Whom a service's checkout or consumption is for, in 1 to 128 characters. Default: the client's own user. At
    /// servers that don't support it, the call fails with <c>UPGRADE_REQUIRED</c>.
    /// </summary>
    public string? User { get; init; }

    /// <summary>Like <see cref="User"/>, for the project.</summary>
    public string? Project { get; init; }

    /// <summary>Up to 256 characters for finding one operation, such as a trace id.</summary>
    public string? Label { get; init; }

    /// <summary>The file that keeps a borrow. A checkout falls back on it if no server answers.</summary>
    public string? BorrowFile { get; init; }

    /// <summary>Called with the position when the checkout enters the queue.</summary>
    public Action<int>? OnQueued { get; init; }

    /// <summary>
    /// Called when the seat is lost, is held again, or is ended by the servers. The callbacks of a client run one
    /// after the other in a thread of their own. An exception is written to <see cref="System.Diagnostics.Trace"/>.
    /// </summary>
    public Action<SeatChange>? OnChange { get; init; }
}

/// <summary>The result of <see cref="LicenseClient.Consume"/>.</summary>
/// <param name="Count">The units that were used.</param>
/// <param name="Left">The units that are left.</param>
/// <param name="ResetsAt">When the counter is reset; null if never.</param>
public sealed record Consumption(long Count, long Left, DateTimeOffset? ResetsAt);

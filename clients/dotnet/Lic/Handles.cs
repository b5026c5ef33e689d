using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Lic;

// The library lets clients, seats and cancellers be freed in any order, as finalizers do.

internal sealed class ClientHandle : SafeHandleZeroOrMinusOneIsInvalid
{
    public ClientHandle() : base(ownsHandle: true) { }

    protected override bool ReleaseHandle()
    {
        Native.lic_close(handle);
        return true;
    }
}

internal sealed class CancellerHandle : SafeHandleZeroOrMinusOneIsInvalid
{
    public CancellerHandle() : base(ownsHandle: true) { }

    protected override bool ReleaseHandle()
    {
        Native.lic_canceller_free(handle);
        return true;
    }
}

/// <summary>Owns a seat and the context of its callbacks, which the library uses until the checkin.</summary>
internal sealed class SeatHandle : SafeHandleZeroOrMinusOneIsInvalid
{
    private GCHandle context;

    public SeatHandle() : base(ownsHandle: true) { }

    public SeatHandle(nint seat, nint context) : this()
    {
        SetHandle(seat);
        this.context = GCHandle.FromIntPtr(context);
    }

    /// <summary>Whether the checkin waits. That of a finalizer must not: it would hold up all others.</summary>
    public bool Waits { get; set; }

    protected override unsafe bool ReleaseHandle()
    {
        if (Waits)
        {
            Native.lic_checkin(handle);
            context.Free();
        }
        else
        {
            Native.lic_checkin_nowait(handle, &Freed);
        }
        return true;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void Freed(nint context) => GCHandle.FromIntPtr(context).Free();
}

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

    protected override bool ReleaseHandle()
    {
        Native.lic_checkin(handle);
        context.Free();
        return true;
    }
}

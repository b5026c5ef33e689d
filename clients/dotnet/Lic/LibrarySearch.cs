#if NET
using System.Reflection;
using System.Runtime.InteropServices;

namespace Lic;

/// <summary>Finds the C library where the runtime does not look for it.</summary>
internal static class LibrarySearch
{
    private static readonly Assembly Own = typeof(LibrarySearch).Assembly;

    public static void Extend()
    {
        try
        {
            // A handler of ResolvingUnmanagedDll would keep a collectible context from ever being unloaded.
            NativeLibrary.SetDllImportResolver(Own, (_, _, _) => Load());
        }
        catch (InvalidOperationException)
        {
            // The product has set a resolver of its own.
        }
    }

    private static nint Load()
    {
        var (system, packagedName, builtName) =
            OperatingSystem.IsWindows() ? ("win", "lic.dll", "liblic.dll")
            : OperatingSystem.IsMacOS() ? ("osx", "liblic.dylib", "liblic.0.dylib")
            : ("linux", "liblic.so", "liblic.so.0");
        // Many hosts ignore a plug-in's deps.json, which names this path. A single-file program has no location.
        if (Path.GetDirectoryName(Own.Location) is { } directory)
        {
            var runtime = $"{system}-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant();
            var packaged = Path.Combine(directory, "runtimes", runtime, "native", packagedName);
            if (File.Exists(packaged))
            {
                return NativeLibrary.Load(packaged);
            }
        }
        var isFound = NativeLibrary.TryLoad(Native.Library, Own, Native.SearchPath, out var library)
            || NativeLibrary.TryLoad(builtName, Own, Native.SearchPath, out library);
        return isFound ? library : 0;
    }
}
#endif

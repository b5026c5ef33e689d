#if NETFRAMEWORK
namespace System.Runtime.CompilerServices;

/// <summary>The compiler needs this type for <c>init</c>, and .NET Framework lacks it.</summary>
internal static class IsExternalInit;
#endif

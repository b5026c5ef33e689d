// Host ASSEMBLY CLASS...: for each class, loads the plug-in, makes an instance, and unloads the plug-in. Like a CAD
// program, it knows nothing of lic, and reads no deps.json.
#if NET
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
#endif

foreach (var name in args.Skip(1))
{
#if NET
    for (var context = RunAndUnload(args[0], name); context.IsAlive; GC.WaitForPendingFinalizers())
    {
        GC.Collect();
    }
#else
    var domain = AppDomain.CreateDomain(name);
    domain.CreateInstanceFrom(args[0], name);
    AppDomain.Unload(domain);
    GC.Collect();
#endif
    Console.WriteLine("unloaded");
}

#if NET
[MethodImpl(MethodImplOptions.NoInlining)]
static WeakReference RunAndUnload(string path, string name)
{
    var context = new AssemblyLoadContext(name, isCollectible: true);
    context.Resolving += (own, needed) => own.LoadFromAssemblyPath($"{Path.GetDirectoryName(path)}/{needed.Name}.dll");
    Activator.CreateInstance(context.LoadFromAssemblyPath(path).GetType(name, throwOnError: true)!);
    context.Unload();
    return new(context, trackResurrection: true);
}
#endif

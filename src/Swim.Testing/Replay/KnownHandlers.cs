using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Workflows.Replay;

namespace Swim.Testing.Replay;

/// <summary>
/// Finds the handler that a tool name refers to in the code that <c>SwimReplay</c> is checking. It knows the registered handlers, and the
/// handlers of remote types that are registered or that a replay has called.
/// </summary>
internal sealed class KnownHandlers(HandlerTable registered, IEnumerable<HandlerClass> classes)
{
    private readonly HandlerClass[] _remote = [.. classes.Where(static one => one.IsRemote)];
    private readonly Dictionary<HandlerClass, Handler[]> _declared = [];

    public bool IsRegistered(string tool) => registered.Find(tool) is not null;

    /// <summary>
    /// Returns true if the application serves the tool's pool. Handlers that are registered with a suffix don't count, because a replay
    /// needs them even if the rest of their pool is omitted.
    /// </summary>
    public bool HasPoolOf(string tool) =>
        registered.Names.Any(name => name.Split(':')[0] == tool.Split(':')[0] && registered[name].Source?.Owner.Suffix is null);

    public Handler? Find(string tool, ReplayTrace trace)
    {
        if (registered.Find(tool) is { } local) return local;
        var called = trace.Handlers.Where(static one => !one.Value.IsLocal).ToList();
        if (called.Find(one => one.Value.Task.Names.Contains(tool)) is ({ } call, var binding))
            return new Handler(binding.Task, call.ToString(), call.Method, static _ => null) { Inputs = binding.Inputs };
        return _remote.Concat(called.Select(static one => new HandlerClass(one.Key.Type, IsRemote: true)))
            .SelectMany(DeclaredBy).FirstOrDefault(handler => handler.Declared.Names.Contains(tool));
    }

    private Handler[] DeclaredBy(HandlerClass type) => _declared.TryGetValue(type, out var known)
        ? known
        : _declared[type] = [.. type.Handlers(new ServiceClasses(null)).Select(static one => one.ToHandler())];
}

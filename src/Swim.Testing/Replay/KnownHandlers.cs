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
    private readonly HandlerClass[] _remoteClasses = [.. classes.Where(static handlerClass => handlerClass.IsRemote)];
    private readonly Dictionary<HandlerClass, Handler[]> _handlersByClass = [];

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
        var called = trace.Handlers.Where(static entry => !entry.Value.IsLocal).ToList();
        if (called.Find(entry => entry.Value.Task.Names.Contains(tool)) is ({ } call, var binding))
            return new Handler(binding.Task, call.ToString(), call.Method, static _ => null) { Inputs = binding.Inputs };
        return _remoteClasses.Concat(called.Select(static entry => new HandlerClass(entry.Key.Type, IsRemote: true)))
            .SelectMany(DeclaredBy).FirstOrDefault(handler => handler.Declared.Names.Contains(tool));
    }

    private Handler[] DeclaredBy(HandlerClass type) => _handlersByClass.TryGetValue(type, out var cached)
        ? cached
        : _handlersByClass[type] = [.. type.GetHandlers(new ServiceClassResolver(null)).Select(static declared => declared.ToHandler())];
}

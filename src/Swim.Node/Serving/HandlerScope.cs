using Grpc.Core;
using Swim.Client.Syntax;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Node.Security.Access;

namespace Swim.Node.Serving;

/// <summary>
/// The handlers that a caller may learn about. Workers belong to no namespace, so a caller that is limited to namespaces sees a handler
/// only if its grants name the handler or its pool, or if one of its namespaces uses it. Any other caller sees all handlers.
/// </summary>
/// <param name="Grants">The caller's grants.</param>
/// <param name="Used">The handlers that the caller's namespaces use, if those have been looked up.</param>
internal sealed record HandlerScope(Grants Grants, IReadOnlySet<string>? Used = null)
{
    public static HandlerScope All { get; } = new(Grants.All);

    public bool IsLimited => Grants.Namespaces.Count > 0;

    /// <summary>Returns the scope that the caller's grants alone give it.</summary>
    public static HandlerScope Of(ServerCallContext context) =>
        ApiCall.Of(context)?.Grants is { Namespaces.Count: > 0 } grants ? new(grants) : All;

    /// <summary>Returns true if the caller may see the handler, which is given as <c>pool:task</c>.</summary>
    public bool Has(string tool) =>
        !IsLimited || Grants.MayUse(tool) || Grants.MayServe(WorkerTool.PoolOf(tool)) || Used?.Contains(tool) == true;

    /// <summary>Returns the groups that have a visible handler, with only those handlers.</summary>
    public IEnumerable<WorkerGroup> Filter(IEnumerable<WorkerGroup> groups) => !IsLimited ? groups :
        from source in groups
        let tools = Array.FindAll(source.Tools, Has)
        where tools.Length > 0 || Has($"{source.Pool}:*")
        select new WorkerGroup(source.Number, source.Pool, tools, source.Capabilities, source.IsInProcess)
        {
            Workers = source.Workers,
            Slots = source.Slots,
            Tripped = source.Tripped,
            WorkerIds = source.WorkerIds,
            Schemas = [.. tools.Select(source.SchemaOf)],
        };
}

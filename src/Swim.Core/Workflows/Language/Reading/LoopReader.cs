using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// Reads <c>foreach</c>, <c>matrix</c> or <c>replicas</c>, and converts it to the arguments of the <c>flow:run</c> task that runs the loop.
/// Tasks that the lists refer to are added to <c>dependencies</c>.
/// </summary>
internal sealed class LoopReader(ReadingContext context, List<TaskDependency> dependencies)
{
    private const int AxesMax = 16;

    public JsonObject Read(ObjectFields fields, string? loop) => loop switch
    {
        "foreach" => new JsonObject { [loop] = ReadList(loop, fields.LocationOf(loop)) },
        "replicas" => new JsonObject { [loop] = fields.Integer(loop, 1, WorkflowLimits.ReplicasMax) },
        "matrix" => ReadMatrix(fields.LocationOf(loop)),
        _ => [],
    };

    private JsonNode? ReadList(string name, LocatedNode location)
    {
        var errorsBefore = context.Errors.Count;
        var value = context.WithScope(Scope.Expressions, () => ReferenceScanner.Read(context, location, dependencies));
        var reference = location.Kind == DocumentKind.Text ? ValueTemplate.Parse(value!.GetValue<string>(), out _)?.Whole : null;
        var kind = reference is null ? location.Node.Describe() : context.Known!.Follow(reference).Shape.Kind;
        if (kind is not ("" or "a list") && context.Errors.Count == errorsBefore)
            context.Invalid(
                location, $"'{name}' needs a list, and this is {kind}: write [a, b], \"$OUTPUT[task]\" or \"${{{{ lines(...) }}}}\".");
        return value;
    }

    // The axes are stored as a list of [name, values] pairs, because a canonical object loses the order of its members.
    private JsonObject ReadMatrix(LocatedNode location)
    {
        var axes = location.Node.Members.Where(static member => member.Name != "exclude").ToList();
        if (axes.Count is 0 or > AxesMax)
            context.Invalid(location, $"'matrix' needs 1 to {AxesMax} named lists: write {{ os: [debian, alpine], version: [8, 10] }}.");
        var arguments = new JsonObject { ["matrix"] = new JsonArray([.. axes.Take(AxesMax).Select(axis => ReadAxis(location, axis))]) };
        if (location.Node.Members.FirstOrDefault(static member => member.Name == "exclude") is { } exclude)
            arguments["exclude"] = ReadExclusions(location.Member(exclude), axes.ConvertAll(static axis => axis.Name));
        return arguments;
    }

    private JsonArray ReadAxis(LocatedNode matrix, DocumentMember axis)
    {
        var location = matrix.Member(axis);
        if (axis.Name == "include") context.Unimplemented(matrix.NameOf(axis), "'include'", "list the combinations in 'foreach'");
        // Reject a number whose spelling would change, because version 3.10 isn't version 3.1.
        if (axis.Value.Items.FirstOrDefault(static item => item.Value != item.Written) is { } number)
            context.Invalid(
                new LocatedNode(number, location.Path), $"The number {number.Written} would become {number.Value}: put it in quotes.");
        return [(JsonNode)axis.Name, ReadList(axis.Name, location)];
    }

    private JsonNode? ReadExclusions(LocatedNode location, List<string> axes)
    {
        if (location.Kind != DocumentKind.List || location.Node.Items.Any(static item => item.Members.Count == 0))
            context.Invalid(location, "'exclude' is a list of combinations: write [{ os: alpine, version: 8 }].");
        var known = axes.ToHashSet();
        var unknown = location.Node.Items.SelectMany(static item => item.Members).Where(member => !known.Contains(member.Name));
        foreach (var member in unknown.TakeWhile(_ => !context.ShouldStop))
        {
            var name = DocumentPath.Shorten(member.Name);
            context.Invalid(location.NameOf(member), $"The matrix has no list '{name}'." + Wording.Near(name, axes));
        }

        return context.WithScope(Scope.Expressions, () => ReferenceScanner.Read(context, location, dependencies));
    }
}

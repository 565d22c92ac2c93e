using System.Diagnostics;
using System.Text.Json.Nodes;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Node.Schemas;

/// <summary>
/// Validates the task arguments in one workflow document against the JSON Schemas that workers have announced for their tools. Create an
/// instance for each document, because it has one time budget.
/// </summary>
internal sealed class ArgumentCheck(IEnumerable<WorkerGroup> groups)
{
    private const int ErrorsMax = 10;

    // Time is limited, because even a small schema can require any amount of work.
    private static readonly TimeSpan TimeBudget = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, List<ArgumentSchema>> _schemasByTool = [];
    private readonly Stopwatch _elapsed = new();

    /// <summary>Returns true if <see cref="Validate"/> can find errors for this tool.</summary>
    public bool AppliesTo(string tool) => SchemasOf(tool).Count > 0;

    /// <summary>
    /// Returns no errors if any version of the tool might accept the arguments. Otherwise, returns the errors for the version that fits
    /// best.
    /// </summary>
    public IReadOnlyList<SchemaFault> Validate(string tool, JsonObject arguments)
    {
        if (!_schemasByTool.TryGetValue(tool, out var schemas)) schemas = _schemasByTool[tool] = SchemasOf(tool);
        if (schemas.Count == 0) return [];
        _elapsed.Start();
        var fewest = schemas.Select(schema => schema.Check(arguments).Take(ErrorsMax).ToList()).MinBy(static errors => errors.Count)!;
        _elapsed.Stop();
        return fewest;
    }

    // Workers that have disconnected or are stopping count only if there are no others. If any version of the tool has no schema, nothing
    // is validated.
    private List<ArgumentSchema> SchemasOf(string tool)
    {
        var groupsByHasSlots = groups.Where(group => group.Has(tool)).ToLookup(static group => group.Slots > 0);
        var schemas = groupsByHasSlots[groupsByHasSlots.Contains(true)].Select(group => group.SchemaOf(tool)).Distinct().ToList();
        return schemas.Contains("") ? [] : schemas.ConvertAll(schema => new ArgumentSchema(schema, () => _elapsed.Elapsed < TimeBudget));
    }
}

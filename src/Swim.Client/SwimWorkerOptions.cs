using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Swim.Client.Syntax;

namespace Swim.Client;

/// <summary>How a process runs its handlers, in a node or as a worker.</summary>
public sealed class SwimWorkerOptions
{
    /// <summary>Tasks at once, for each pool. 1 to 10,000; default the greater of 16 and four for each core.</summary>
    public int Slots { get; set; } = Math.Max(16, 4 * Environment.ProcessorCount);

    /// <summary>Gets the options of single pools, as in <c>Pools["video"].Slots = 2</c>.</summary>
    public SwimPools Pools { get; } = new();

    /// <summary>What tasks can ask for with <c>capabilities</c>, such as <c>gpu</c>. At most 32; default none.</summary>
    public IReadOnlyList<string> Capabilities { get; set; } = [];

    /// <summary>
    /// To whom the schedules in this program's code belong; the same on all its instances and versions. Default: the host's
    /// <c>ApplicationName</c>.
    /// </summary>
    public string? Application { get; set; }

    /// <summary>
    /// How long running attempts may continue when the application stops. Then they are cancelled, and run again elsewhere. Default 8 s,
    /// within the 10 s that Docker waits.
    /// </summary>
    public TimeSpan DrainTimeout { get; set; } = TimeSpan.FromSeconds(8);

    /// <summary>
    /// For inputs, outputs and checkpoints. Default: those of the web, with fields, enums by name, NaN and infinities as text, and a
    /// constructor parameter is required unless it is nullable or has a default.
    /// </summary>
    public JsonSerializerOptions Json { get; } = new(JsonSerializerDefaults.Web)
    {
        RespectRequiredConstructorParameters = true,
        NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.AllowNamedFloatingPointLiterals,
        // Or a tuple would become {} without a word.
        IncludeFields = true,
        // It never goes into a web page, and escapes would count against the limits.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter() },
    };

    internal IEnumerable<string> Validate()
    {
        if (Slots is < 1 or > 10_000) yield return $"{nameof(Slots)} ({Slots}) must be 1 to 10000.";
        foreach (var fault in Pools.Validate()) yield return fault;
        if (DrainTimeout < TimeSpan.Zero || DrainTimeout > SwimClientOptions.TimeMax)
            yield return $"{nameof(DrainTimeout)} ({DrainTimeout}) must be from zero to one day.";
        if (Application is { Length: 0 or > 64 } || Application?.Any(char.IsControl) == true)
            yield return $"{nameof(Application)} must have 1 to 64 characters in one line.";
        if (Capabilities.Count > WorkerTool.CapabilitiesMax) yield return $"There can be {WorkerTool.CapabilitiesMax} capabilities.";
        foreach (var name in Capabilities.Where(static name => !WorkerTool.IsName(name)))
            yield return $"'{name}' cannot be a capability: use {WorkerTool.NameRule}.";
    }
}

using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Client.Syntax;

namespace Swim.Client;

/// <summary>Specifies how a node or worker runs its handlers.</summary>
/// <remarks>Swim reads these options from the <c>Swim:Worker</c> configuration section. Values in code take precedence.</remarks>
/// <example>
/// <code>
/// builder.Services.AddSwimNode().Configure(options =>
/// {
///     options.Slots = 32;
///     options.Pools["video"].Slots = 2;
/// });
/// </code>
/// </example>
public sealed class SwimWorkerOptions
{
    internal static readonly TimeSpan DefaultDrainTimeout = TimeSpan.FromSeconds(8);

    /// <summary>
    /// Gets or sets the maximum number of tasks per pool that this process runs concurrently, from 1 to 10,000. The default is 16, or 4 per
    /// CPU core if that is more.
    /// </summary>
    /// <remarks>A pool is a group of handlers whose names have the same prefix before the colon.</remarks>
    public int Slots { get; set; } = Math.Max(16, 4 * Environment.ProcessorCount);

    // Links: [across all pools](docs/guide/concurrency.md#limit-an-instance-across-all-pools)
    /// <summary>
    /// Gets or sets the maximum number of tasks that this process runs concurrently across all pools, from 1 to 10,000. The default,
    /// <see langword="null"/>, sets no such limit.
    /// </summary>
    /// <remarks>
    /// Each pool's slots still apply. Jobs over the limit stay queued, and can run on other instances. Workflow methods don't count toward
    /// the limit, but the handlers that they call do. See docs/guide/concurrency.md.
    /// </remarks>
    public int? TotalSlots { get; set; }

    /// <summary>Gets the options of individual pools, which override <see cref="Slots"/>.</summary>
    public SwimPools Pools { get; } = new();

    // Links: [runs only in a process that offers them](docs/operations/workers.md#choose-which-machines-run-a-job)
    /// <summary>Gets or sets up to 32 capabilities that this process offers, such as <c>gpu</c>. The default is an empty list.</summary>
    /// <remarks>
    /// A task that lists <c>capabilities</c> runs only in a process that offers them. Each name has 1 to 64 letters, digits, underscores,
    /// hyphens or periods.
    /// </remarks>
    public IReadOnlyList<string> Capabilities { get; set; } = [];

    // Links: [schedules](docs/guide/schedules.md)
    /// <summary>
    /// Gets or sets the name of the application that owns the schedules declared with <c>AddSchedule</c>. The default,
    /// <see langword="null"/>, uses the host's <c>ApplicationName</c>.
    /// </summary>
    /// <remarks>The name has 1 to 64 characters, and must be the same for all instances and versions of the application.</remarks>
    public string? Application { get; set; }

    // Links: [graceful shutdown](docs/guide/hosting.md#graceful-shutdown)
    /// <summary>
    /// Gets or sets how long a graceful shutdown waits for running attempts, from zero to one day. The default is 8 seconds.
    /// </summary>
    /// <remarks>
    /// Attempts that are still running after this time are cancelled, and run again on an available instance. The default fits within
    /// Docker's 10-second stop timeout, and is shortened to fit <see cref="PlatformStopTimeout"/>. See docs/guide/hosting.md.
    /// </remarks>
    public TimeSpan DrainTimeout { get; set; } = DefaultDrainTimeout;

    // Links: [hosting platform waits](docs/operations/hosts.md#allow-time-for-graceful-shutdown)
    /// <summary>
    /// Gets or sets how long the hosting platform waits after its stop signal before it kills the process, from one second to one day. The
    /// default, <see langword="null"/>, detects the limit on Azure App Service, and assumes 10 seconds on IIS.
    /// </summary>
    /// <remarks>
    /// The default <see cref="DrainTimeout"/> is at least 3 seconds shorter than this limit, and an ephemeral node leaves its cluster
    /// before the limit expires. See docs/operations/hosts.md.
    /// </remarks>
    public TimeSpan? PlatformStopTimeout { get; set; }

    /// <summary>True if <see cref="PlatformStopTimeout"/> is the default of a platform that doesn't reveal its actual limit.</summary>
    internal bool IsStopTimeoutAssumed { get; set; }

    // Links: [health check](docs/operations/health-checks.md)
    /// <summary>
    /// Gets or sets the status that the <c>swim</c> health check reports when it fails. The default, <see langword="null"/>, uses the
    /// failure status of the check's registration, which is <see cref="HealthStatus.Unhealthy"/>.
    /// </summary>
    /// <remarks>
    /// Use <see cref="HealthStatus.Degraded"/> in a web application that is a worker, so that it stays in service while its nodes are down.
    /// </remarks>
    public HealthStatus? HealthFailureStatus { get; set; }

    // Links: [serializing](docs/reference/serialization.md)
    /// <summary>Gets the options for serializing the arguments, results and checkpoints of handlers.</summary>
    /// <remarks>
    /// By default, the options use <see cref="JsonSerializerDefaults.Web"/>, include fields, and write enums, NaN and infinities as
    /// strings. A constructor parameter is required unless it is nullable or has a default value. See docs/reference/serialization.md.
    /// </remarks>
    public JsonSerializerOptions Json { get; } = new(JsonSerializerDefaults.Web)
    {
        RespectRequiredConstructorParameters = true,
        NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.AllowNamedFloatingPointLiterals,
        // Without this, a tuple would silently be serialized as {}.
        IncludeFields = true,
        // The JSON is never embedded in a web page, and escape sequences would count toward the size limits.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter() },
    };

    /// <summary>Returns whether the jobs of a pool don't count toward <see cref="TotalSlots"/>.</summary>
    internal Func<string, bool>? IsExemptFromTotal { get; set; }

    /// <summary>Gets the errors of the values in <c>Swim:Worker</c> that couldn't be applied.</summary>
    internal List<string> SettingErrors { get; } = [];

    internal IEnumerable<string> Validate()
    {
        foreach (var error in SettingErrors) yield return error;
        if (Slots is < 1 or > 10_000) yield return $"{nameof(Slots)} ({Slots}) must be 1 to 10000.";
        if (TotalSlots is < 1 or > 10_000) yield return $"{nameof(TotalSlots)} ({TotalSlots}) must be 1 to 10000, or null for no limit.";
        foreach (var error in Pools.Validate()) yield return error;
        if (DrainTimeout < TimeSpan.Zero || DrainTimeout > SwimClientOptions.TimeMax)
            yield return $"{nameof(DrainTimeout)} ({DrainTimeout}) must be from zero to one day.";
        if (PlatformStopTimeout < TimeSpan.FromSeconds(1) || PlatformStopTimeout > SwimClientOptions.TimeMax)
            yield return $"{nameof(PlatformStopTimeout)} ({PlatformStopTimeout}) must be from one second to one day.";
        if (HealthFailureStatus is { } status && !Enum.IsDefined(status))
            yield return $"{nameof(HealthFailureStatus)} ({status}) must be Unhealthy, Degraded or Healthy.";
        if (Application is { Length: 0 or > 64 } || Application?.Any(char.IsControl) == true)
            yield return $"{nameof(Application)} must have 1 to 64 characters in one line.";
        if (Capabilities.Count > WorkerTool.CapabilitiesMax) yield return $"There can be {WorkerTool.CapabilitiesMax} capabilities.";
        foreach (var name in Capabilities.Where(static name => !WorkerTool.IsName(name)))
            yield return $"'{name}' cannot be a capability: use {WorkerTool.NameRule}.";
    }
}

using System.Reflection;

namespace Swim.Client;

/// <summary>
/// Detects that <c>dotnet build</c> is running the application. To generate an OpenAPI document, the build starts the application with all
/// its hosted services.
/// </summary>
internal static class BuildTime
{
    private const string Generator = "GetDocument.Insider";

    /// <summary>Gets whether this is such a run, in which Swim must not join a cluster or take work.</summary>
    public static bool IsGeneratingOpenApi => Assembly.GetEntryAssembly()?.GetName().Name == Generator;
}

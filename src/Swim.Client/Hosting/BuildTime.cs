using System.Reflection;

namespace Swim.Client;

/// <summary>To write an OpenAPI document, <c>dotnet build</c> starts the application with all its hosted services.</summary>
internal static class BuildTime
{
    private const string Generator = "GetDocument.Insider";

    /// <summary>True in such a run, which must not join a cluster or take work.</summary>
    public static bool IsNow => Assembly.GetEntryAssembly()?.GetName().Name == Generator;
}

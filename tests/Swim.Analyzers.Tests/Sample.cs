using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Swim.Analyzers.Tests;

/// <summary>Compiles a piece of code against the real client. <c>[|</c> and <c>|]</c> enclose what should be reported.</summary>
internal static partial class Sample
{
    private const string Surroundings = """
        global using System;
        global using System.Collections.Generic;
        global using System.Diagnostics;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Net.Http.Json;
        global using System.Threading;
        global using System.Threading.Tasks;
        global using Microsoft.EntityFrameworkCore;
        global using Microsoft.Extensions.Logging;
        global using Swim.Client;
        global using Swim.Client.Flows;
        global using Swim.Client.Jobs;
        global using Swim.Client.Workflows;
        global using static Statics;

        // The base class makes a direct call count as I/O, which naming the handler in a step must not.
        class Bank : HttpClient
        {
            [SwimTask("bank:pay")] public Task<int> PayAsync(object what) => null;
        }

        static class Statics
        {
            public static readonly SwimEvent<int> Added = new("added"), Closed = new("closed");
            public static readonly Random Dice = new(7);
            public static T Any<T>() => default;
        }
        """;

    private static readonly Project Empty = new AdhocWorkspace().AddProject("Sample", LanguageNames.CSharp)
        .WithCompilationOptions(new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary))
        .AddMetadataReferences(((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Select(static path => MetadataReference.CreateFromFile(path)))
        .AddDocument("Surroundings.cs", Surroundings).Project;

    public static string InWorkflow(string statements) => $$"""
        class Shop(WorkflowContext wf)
        {
            async Task RunAsync(Task<int> task, SemaphoreSlim gate, CancellationTokenSource source, TimeSpan day, CancellationToken token)
            {
                {{statements}}
            }
        }
        """;

    public static Document Open(string marked) => Empty.AddDocument("Sample.cs", Mark().Replace(marked, ""));

    public static async Task<Compilation> CompileAsync(Document document)
    {
        var compilation = (await document.Project.GetCompilationAsync())!;
        Assert.Equal("", string.Join('\n', compilation.GetDiagnostics().Where(static one => one.Severity == DiagnosticSeverity.Error)));
        return compilation;
    }

    public static async Task<List<Diagnostic>> AnalyzeAsync(Document document) =>
        [.. await (await CompileAsync(document)).WithAnalyzers([new WorkflowAnalyzer()]).GetAnalyzerDiagnosticsAsync()];

    public static async Task AssertFindsAsync(string rule, string marked) => AssertMarked(rule, marked, await AnalyzeAsync(Open(marked)));

    private static void AssertMarked(string rule, string marked, List<Diagnostic> found)
    {
        Assert.All(found, one => Assert.Equal(rule, one.Id));
        var text = Mark().Replace(marked, "");
        foreach (var span in found.Select(static one => one.Location.SourceSpan).OrderDescending())
            text = text.Insert(span.End, "|]").Insert(span.Start, "[|");
        Assert.Equal(marked, text);
    }

    [GeneratedRegex(@"\[\||\|\]")]
    private static partial Regex Mark();
}

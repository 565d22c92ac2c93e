using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Xunit;

namespace Swim.Client.Tests.Flows;

[Trait("Speed", "Slow")]
public sealed class FlowTypeTests
{
    private static readonly MetadataReference[] References =
    [
        .. new[] { "System.Private.CoreLib", "System.Runtime", "System.Linq.Expressions", "Swim.Client" }
            .Select(static name => MetadataReference.CreateFromFile(System.Reflection.Assembly.Load(name).Location)),
    ];

    [Theory]
    [InlineData("ab.Then(ba)", "ab.Then(ab)")]
    [InlineData("ab.Zip(ab)", "ab.Zip(ba)")]
    [InlineData("Flow.Choose(ab, ba.Then(ab))", "Flow.Choose(ab, ba)")]
    [InlineData("Flow.Identity<A[]>().Map(ab)", "Flow.Identity<A[]>().Map(ba)")]
    [InlineData("ba.Bind(decide).Then(ba)", "ba.Then(decide).Then(ba)")]
    [InlineData("Flow.Step((A tasks, B b) => tasks.Run(b)).Then(ab)", "Flow.Step((A tasks, B b) => tasks.Run(b)).Then(ba)")]
    [InlineData("TaskResult.Workflow(ab, new A())", "TaskResult.Workflow(ab, new B())")]
    [InlineData("FlowRuns.RunAsync(null, ab, new A())", "FlowRuns.RunAsync(null, ab, new B())")]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void Wrong_types_do_not_compile(string right, string wrong)
    {
        Assert.Empty(ErrorsIn(right));
        Assert.Matches("^CS(0411|0311|1503)$", Assert.Single(ErrorsIn(wrong)).Id);
    }

    private static IEnumerable<Diagnostic> ErrorsIn(string code)
    {
        var tree = CSharpSyntaxTree.ParseText($$"""
            using Swim.Client;
            using Swim.Client.Flows;
            class A { public A Run(B b) => this; }
            class B { object Use(Flow<A, B> ab, Flow<B, A> ba, FlowStep<A, TaskResult<B>> decide) => {{code}}; }
            """);
        return CSharpCompilation.Create("user", [tree], References, new(OutputKind.DynamicallyLinkedLibrary, concurrentBuild: false))
            .GetDiagnostics().Where(static one => one.Severity == DiagnosticSeverity.Error);
    }
}

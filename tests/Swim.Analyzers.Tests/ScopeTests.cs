namespace Swim.Analyzers.Tests;

public sealed class ScopeTests
{
    [Theory]
    [InlineData("class A(WorkflowContext wf) { object _at = [|Now|]; object B { get; } = [|Now|]; object C => [|Now|]; }")]
    [InlineData("class A { A(WorkflowContext wf) { _ = [|Now|]; } object B() => [|Now|]; }")]
    [InlineData("record A(WorkflowContext Wf) { object B() => [|Now|]; } struct C(WorkflowContext wf) { object B() => [|Now|]; }")]
    [InlineData("partial class A(WorkflowContext wf); partial class A { object B() => from c in \"ab\" select [|Now|]; }")]
    [InlineData("class A(WorkflowContext wf) { static object At = Now; static object B() => Now; class C { object D() => Now; } }")]
    [InlineData("class A(WorkflowContext wf) { [SwimTask(\"a\")] static object B() => Now; object C() => [|Now|]; }")]
    [InlineData("class A(WorkflowContext wf) { [SwimTask(\"a\")] object B() => Now; object C() => Now; [SwimWorkflow(\"d\")] object D() => [|Now|]; }")]
    [InlineData("interface I { [SwimTask(\"a\")] object B(); } class A(WorkflowContext wf) : I { public object B() => Now; }")]
    [InlineData("interface I { [SwimWorkflow(\"a\")] object B(); } class A(WorkflowContext wf) : I { A() : this(null) { } object I.B() => [|Now|]; }")]
    [InlineData("interface I { [SwimWorkflow(\"a\")] object B(); } class Fake : I { public object B() => Now; }")]
    [InlineData("class A { A() { } A(WorkflowContext wf) { } object B() => Now; }")]
    [InlineData("class A { WorkflowContext _seen; object B() => Now; }")]
    [InlineData("static class A { static object B(this WorkflowContext wf) => [|Now|]; static object C() => Now; }")]
    [InlineData("static class A { extension(WorkflowContext wf) { object B => [|Now|]; static object C() => Now; } }")]
    [InlineData("class A { void B() { Func<WorkflowContext, object> f = wf => [|Now|]; _ = Now; object C(WorkflowContext wf) => [|Now|]; } }")]
    [InlineData("class A(WorkflowContext wf) { void B() { var f = static () => [|Now|]; object C() => [|Now|]; } }")]
    [InlineData("class A(WorkflowContext wf) { Task B() => wf.CallAsync((Bank b) => b.PayAsync([|Now|]), undo: (Bank b, int _) => b.PayAsync([|Now|])); }")]
    [InlineData("class A(WorkflowContext wf) { System.Linq.Expressions.Expression<Func<object>> B() => () => Now.Year; }")]
    [InlineData("class WorkflowContext; class A(WorkflowContext wf) { object B() => Now; }")]
    public Task Only_workflow_code_is_checked(string code) => Sample.AssertFindsAsync("SWIM001", "using static System.DateTime; " + code);

    [Fact]
    public Task An_async_void_method_is_reported_only_in_workflow_code() =>
        Sample.AssertFindsAsync("SWIM008", "class A(WorkflowContext wf) { async void [|B|]() { } static async void C() { } }");
}

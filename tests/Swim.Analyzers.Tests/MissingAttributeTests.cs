using Microsoft.CodeAnalysis;

namespace Swim.Analyzers.Tests;

public sealed class MissingAttributeTests
{
    [Theory]
    [InlineData("jobs.EnqueueAsync<Mailer>(m => [|m.Plain(7)|]);")]
    [InlineData("jobs.EnqueueAsync((Mailer m) => [|m.Plain(7)|]);")]
    [InlineData("client.EnqueueAsync<Mailer>(m => [|m.PlainAsync(7)|]);")]
    [InlineData("client.EnqueueAsync<Mailer>(m => [|Mailer.Static()|]);")]
    [InlineData("client.NewBatch().Enqueue<Mailer>(m => [|m.Plain(7)|]);")]
    [InlineData("jobs.SetScheduleAsync<Mailer>(\"a\", \"@daily\", m => [|m.Plain(7)|]);")]
    [InlineData("Any<SwimBuilder>().AddSchedule<Mailer>(\"a\", \"@daily\", m => [|m.Plain(7)|]);")]
    [InlineData("Flow.Step((Mailer m, int order) => [|m.PlainAsync(order)|]);")]
    [InlineData("await Any<WorkflowContext>().CallAsync((Mailer m) => [|m.PlainAsync(7)|]);")]
    [InlineData("jobs.EnqueueAsync<Bank>(b => b.PayAsync(Mailer.Static()));")]
    [InlineData("jobs.EnqueueAsync<IMailer>(m => m.OnClass());")]
    [InlineData("jobs.EnqueueAsync<Mailer>(m => m.OnInterface());")]
    [InlineData("jobs.EnqueueAsync<Mailer>(m => m.OnBase());")]
    [InlineData("jobs.EnqueueAsync<Base>(m => m.OnOverride());")]
    [InlineData("jobs.EnqueueAsync<T>(m => m.OnInterface());")]
    [InlineData("jobs.EnqueueAsync<Onboarding>(o => o.RunAsync());")]
    [InlineData("Any<IQueryable<Mailer>>().Select(m => m.PlainAsync(7));")]
    [InlineData("Any<IQueryable<ISwimJobs>>().Select(j => j.EnqueueAsync<Mailer>(m => m.Plain(7), null, default));")]
    public Task Only_a_method_that_cannot_be_a_handler_is_reported(string statement) => Sample.AssertFindsAsync("SWIM016", With(statement));

    [Fact]
    public async Task The_diagnostic_is_a_suggestion_that_names_the_fix()
    {
        var found = Assert.Single(await Sample.AnalyzeAsync(Sample.Open(With("jobs.EnqueueAsync<Mailer>(m => m.Plain(7));"))));

        Assert.Equal(DiagnosticSeverity.Info, found.Severity);
        Assert.Contains("'Mailer.Plain' is not a handler, so this call fails at run time. Add [SwimTask(", found.ToString());
    }

    private static string With(string statement) => $$"""
        interface IMailer
        {
            [SwimTask("mail:a")] void OnInterface();
            void OnClass();
        }

        class Base
        {
            public void OnInterface() { }
            [SwimTask("mail:b")] public virtual void OnBase() { }
            public virtual void OnOverride() { }
        }

        class Mailer : Base, IMailer
        {
            public static int Static() => 1;
            public void Plain(int order) { }
            public Task<int> PlainAsync(int order) => null;
            public override void OnBase() { }
            [SwimTask("mail:c")] public override void OnOverride() { }
            [SwimTask("mail:d")] public void OnClass() { }
        }

        class Onboarding
        {
            [SwimWorkflow("onboard")] public Task RunAsync() => null;
        }

        class Caller<T>(ISwimJobs jobs, SwimClient client) where T : Base
        {
            async Task RunAsync() { {{statement}} }
        }
        """;
}

using System.Text;
using System.Text.Json;
using Json.Schema;
using Swim.Core.Workflows;
using Swim.Node.Documents;
using Xunit;

namespace Swim.Node.Tests.Language;

/// <summary>Templates and forms put numbers and booleans in quotes.</summary>
public sealed class QuotedSettingsTests
{
    private static readonly JsonSchema Schema = JsonSchema.FromText(Checkout.Read("docs/workflow.schema.json"));

    // Equal bytes mean an equal ID and language level, so an older member runs the one as it does the other.
    [Theory]
    [InlineData("tool: a:b, retry: { max_attempts: '3', backoff_ms: '0', max_backoff_ms: ' 900 ', jitter: 'true' }")]
    [InlineData("tool: a:b, retry: { max_attempts: 2, jitter: '1' }, preemptible: 'true', circuit_breaker: 'true'")]
    [InlineData("tool: a:b, timeout_ms: '1500', at_most_once: 'True', strict_fencing: 'TRUE', circuit_breaker: 'False'")]
    [InlineData("tool: a:b, circuit_breaker: { failures: '7', successes: '3' }, concurrency: { max: '9', adaptive: 'true' }")]
    [InlineData("tool: a:b, fairness: { key: k, weight: '2' }, placement: { fallback: reject, wait_ms: '50' }")]
    [InlineData("tool: a:b, replicas: '3', max_concurrency: '2', complete: { at_least: '2' }")]
    [InlineData("tool: a:b, foreach: [1], complete: { tolerate: '4' }, depends_on: [first], run_if: { at_least: '1' }")]
    [InlineData("tool: a:b, until: 'true', max_rounds: '5'")]
    [InlineData("run: { tasks: [{ id: a, tool: a:b }], error_handling: { max_retries: '2' }, defaults: { timeout_ms: '70' } }")]
    [InlineData("tool: builtin:delay, arguments: { ms: '5' }")]
    [InlineData("tool: builtin:sum, arguments: { values: ['1.5', 2] }")]
    [InlineData("tool: builtin:fail, arguments: { message: m, retryable: 'false' }")]
    public void A_setting_in_quotes_is_stored_as_without_them(string fields)
    {
        Assert.Equal(Canonical(fields.Replace("'", "")), Canonical(fields));
        Assert.True(Schema.Evaluate(JsonSerializer.SerializeToElement(SchemaSamples.Parse(DocumentOf(fields)))).IsValid);
    }

    [Theory]
    [InlineData("retry: { max_attempts: '0' }", "from 1 to 1000, and this is 0")]
    [InlineData("retry: { max_attempts: '1.000' }", "write only digits")]
    [InlineData("retry: { max_attempts: '' }", "write only digits")]
    [InlineData("retry: { max_attempts: 'true' }", "must be a whole number")]
    [InlineData("timeout_ms: '99999999999999999999'", "must be from 1 to")]
    [InlineData("at_most_once: '1'", "must be true or false")]
    public void Other_text_is_refused(string fields, string message) =>
        Assert.Contains(message, Assert.Single(Read($"tool: a:b, {fields}").Errors).Message);

    [Fact]
    public void Arguments_of_any_type_keep_their_quotes() =>
        Assert.Contains("""["3","true"]""", Canonical("tool: builtin:echo, arguments: { value: ['3', 'true'] }"));

    private static string DocumentOf(string fields) => $"tasks: [{{ id: first, tool: a:b }}, {{ id: t, {fields} }}]";

    private static WorkflowReading Read(string fields) => WorkflowDocument.Read(DocumentOf(fields), "yaml", new ReaderOptions());

    private static string Canonical(string fields)
    {
        var reading = Read(fields);
        Assert.Empty(reading.Errors);
        return Encoding.UTF8.GetString(CanonicalWorkflow.Write(reading.Definition!));
    }
}

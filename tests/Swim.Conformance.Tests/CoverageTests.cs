using System.Reflection;

namespace Swim.Conformance.Tests;

/// <summary>Names the section of docs/reference/worker-protocol.md whose rules a case checks.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class CoversAttribute(string section) : Attribute
{
    public string Section => section;
}

/// <summary>The suite keeps up with the protocol's reference page, and treats all languages alike.</summary>
public sealed class CoverageTests
{
    // Only .NET workers host workflow methods. Swim.Application.Tests and Swim.Node.Tests check these sections.
    private static readonly string[] AboutWorkflowMethods =
        ["Reply to a request or continue as a new run", "Send a message to another workflow", "Declare the grants of a method"];

    private static IEnumerable<MethodInfo> Cases => typeof(CoverageTests).Assembly.GetTypes()
        .Where(static type => type.IsSubclassOf(typeof(ConformanceCases))).SelectMany(static type => type.GetMethods())
        .Where(static method => method.IsDefined(typeof(FactAttribute)));

    [Fact]
    public void Every_section_of_the_protocol_has_a_case_and_every_case_names_an_existing_section()
    {
        var sections = File.ReadLines(Repository.PathOf("docs/reference/worker-protocol.md"))
            .Where(static line => line.StartsWith("##", StringComparison.Ordinal)).Select(static line => line.TrimStart('#', ' '));
        var covered = Cases.Select(static method => method.GetCustomAttribute<CoversAttribute>()?.Section).OfType<string>();
        Assert.Equal(sections.Order(StringComparer.Ordinal), covered.Union(AboutWorkflowMethods).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Only_the_case_of_an_optional_feature_omits_a_language() => Assert.Equal(
        [
            // The C# client enqueues a batch only from lambdas, which Swim.Application.Tests covers.
            nameof(ClientTests.A_batch_whose_response_is_lost_is_repeated_on_another_node_with_the_same_generated_keys),
            nameof(ClientTests.A_job_of_a_batch_that_is_retried_does_not_replace_a_later_job_with_its_key),
            nameof(HelloTests.Hello_has_the_schema_of_a_handlers_arguments),
        ],
        Cases.Where(static method => method.GetCustomAttributes<LanguageAttribute>().Count() != Enum.GetValues<Language>().Length)
            .Select(static method => method.Name).Order(StringComparer.Ordinal));
}

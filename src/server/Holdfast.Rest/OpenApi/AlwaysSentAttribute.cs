namespace Holdfast.Rest.OpenApi;

/// <summary>
/// Marks a nullable field that is never null in this version's replies, so the OpenAPI document describes it as non-null. The field is
/// nullable only because a request or an older server may omit it.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class AlwaysSentAttribute : Attribute;

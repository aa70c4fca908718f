using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Holdfast.Backup.Stores;

/// <summary>
/// Creates the client for a bucket. Some stores accept the bucket only in the path and others only in the host name, so it starts with the
/// path and switches if the store refuses that. Thread-safe.
/// </summary>
/// <param name="bucket">The bucket.</param>
/// <param name="prefix">A prefix that the credentials may list.</param>
/// <param name="http">Creates the connections; null for the SDK's own.</param>
internal sealed class S3Clients(string bucket, string prefix, HttpClientFactory? http)
{
    private volatile AmazonS3Client? _client;
    private volatile bool _usesHostName;
    private volatile bool _hasWorked;

    /// <summary>Runs a request.</summary>
    public async Task<T> RunAsync<T>(Func<AmazonS3Client, Task<T>> request, CancellationToken cancellation)
    {
        bool hasWorked = _hasWorked;
        try
        {
            T result = await request(_client ??= Connect(_usesHostName));
            _hasWorked = true;
            return result;
        }
        catch (AmazonS3Exception refused) when (!hasWorked && refused.StatusCode < HttpStatusCode.InternalServerError)
        {
            AmazonS3Client other = Connect(usesHostName: true);
            if (!await FindsBucketAsync(other, cancellation))
            {
                other.Dispose();
                throw;
            }

            (_client, _usesHostName, _hasWorked) = (other, true, true);
            return await request(other);
        }
    }

    /// <summary>Drops the client after a failure. A new one reads the settings again, which may be fixed by then.</summary>
    public void Reset() => _client = null;

    private AmazonS3Client Connect(bool usesHostName)
    {
        // Unlike the AWS CLI, the SDK knows only the first variable. Setting it also covers the clients that fetch credentials.
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable("AWS_REGION"))
            && Environment.GetEnvironmentVariable("AWS_DEFAULT_REGION") is { Length: > 0 } region)
        {
            Environment.SetEnvironmentVariable("AWS_REGION", region);
        }

        return new AmazonS3Client(new AmazonS3Config
        {
            // Stores other than Amazon's don't know the newer checksums.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            ForcePathStyle = !usesHostName,
            HttpClientFactory = http,
        });
    }

    /// <summary>The reply must name the bucket: a store that ignores the host name would take the prefix for a bucket.</summary>
    private async Task<bool> FindsBucketAsync(AmazonS3Client client, CancellationToken cancellation)
    {
        try
        {
            var request = new ListObjectsV2Request { BucketName = bucket, Prefix = prefix, MaxKeys = 1 };
            return (await client.ListObjectsV2Async(request, cancellation)).Name == bucket;
        }
        catch (Exception failure) when (failure is AmazonServiceException or AmazonClientException or HttpRequestException or IOException)
        {
            return false;
        }
    }
}

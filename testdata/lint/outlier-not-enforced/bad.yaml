static_resources:
  clusters:
  - name: backend
    outlier_detection:
      consecutive_gateway_failure: 3
